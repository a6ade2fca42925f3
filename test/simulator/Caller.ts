/** Tests `early: "drop"`. Sends a scenario's `bursts` to a single run, and records the order of their arrival. */
import { Effect } from "effect"
import type { Auditor } from "./Auditor.ts"
import type { Answer, Cluster } from "./Cluster.ts"
import { type BurstAct, burstStep } from "./life/Life.ts"
import type { Operator } from "./Operator.ts"
import { type Arrival, judgeBursts, type SentSignal } from "./oracle/bursts.ts"
import type { Business } from "./program/Program.ts"
import { type Call, type Definition, Durable } from "./program/untyped.ts"
import type { Network } from "./world/Network.ts"

interface Parts {
  readonly business: Business
  readonly network: Network
  readonly cluster: Cluster
  readonly auditor: Auditor
  readonly operator: Operator
}

const runId = "line"

export class Caller {
  private readonly parts: Parts
  private readonly Line: Definition
  private readonly signals: Array<SentSignal> = []
  private readonly arrivals: Array<Arrival> = []

  constructor(Line: Definition, parts: Parts) {
    const { runs, world } = parts.business
    this.parts = parts
    this.Line = Line
    parts.network.observers.push({
      sent: ({ kind, n, payload, run }) => {
        if (runs.get(run)?.id !== runId || (kind !== "ask" && kind !== "signal")) return
        world.log(`signal ${payload} is stored`)
        this.arrivals.push({ signal: this.signals[Number(payload)]!, at: world.now, n })
      }
    })
  }

  /** Awaits each plain signal before it sends the next, but does not wait for the replies to requests. */
  readonly sendBursts = Effect.gen({ self: this }, function* () {
    const { business, operator } = this.parts
    yield* this.call("start", {}, () => Durable.start(this.Line, undefined, { id: runId }))
    for (const act of business.world.life.bursts ?? []) {
      yield* Effect.sleep(act.after ?? 1)
      business.world.onMoment("begin", burstStep)
      if (act.act === "pause") {
        yield* this.call("pause", act, () => Durable.pause(this.Line, runId))
        operator.spawn(Effect.delay(this.resume, "1 second"))
      } else if (act.request) operator.spawn(this.send(act))
      else yield* this.send(act)
    }
  })

  /** Waits for the run to empty its inbox, and checks which signals it has handled. */
  readonly judge = Effect.gen({ self: this }, function* () {
    const { auditor, business } = this.parts
    const run = business.runs.find(runId)!
    const isPending = () => run.messages.some(({ removedAt }) => removedAt === undefined)
    for (let polls = 0; polls < 10 && isPending(); polls++) {
      if (run.status === "paused") yield* this.resume
      yield* Effect.sleep("16 seconds")
    }
    const { store } = yield* auditor.ask(this.Line, Durable.get(this.Line, runId))
    const { handled = [] } = store
    business.world.log(`== ${runId} is ${run.status}, and has handled [${handled}]`)
    judgeBursts(business.world, run, this.arrivals, handled)
  })

  private readonly resume = Effect.suspend(() => this.call("resume", {}, () => Durable.resume(this.Line, runId)))

  private send(act: BurstAct): Effect.Effect<void> {
    const { world } = this.parts.business
    const sent: SentSignal = { ...act, number: this.signals.length, sentAt: world.now }
    const signal = act.request ? `${act.act}Request` : act.act
    const message = { signal, payload: sent.number, id: `s${sent.number}` }
    this.signals.push(sent)
    const sending = this.call(`signal ${sent.number} (${signal}) to`, act, () =>
      Durable.signal(this.Line, runId, message)
    )
    return Effect.map(sending, (answer) => {
      sent.answer = answer
      if (!this.arrivals.some(({ signal }) => signal === sent)) this.arrivals.push({ signal: sent, at: world.now })
    })
  }

  /** Repeats a call until its sender learns the result. */
  private call(label: string, options: Pick<BurstAct, "local">, operation: () => Call): Effect.Effect<Answer> {
    return Effect.flatMap(this.parts.cluster.call(`${label} ${runId}`, options, operation), (answer) =>
      answer === "unknown" ? Effect.delay(this.call(label, {}, operation), "1 second") : Effect.succeed(answer)
    )
  }
}
