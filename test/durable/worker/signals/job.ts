/** A workflow whose state `Work` can have any handler, and a way to disturb its run at chosen minutes. */
import { Clock, Effect, Exit, Layer, Logger, Schema, Scope } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { abruptly } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { keepUp, passing } from "../../../support/processes.ts"

export const minute = 60_000

export class Job extends Workflow.durable("Job", { timeout: Infinity })
  .failure(Schema.Unknown)
  .store({ lines: Schema.mutable(Schema.Array(Schema.String)) }, { lines: [] })
  .signals({ Go: {}, Poke: {}, Nudge: {} })
  .signal("Skip", Schema.Void, { early: "drop" })
  .signal("Ask", Schema.Void, { reply: Schema.Void })
  .state("Start", Schema.mutable(Schema.Array(Schema.String)), ["Work"])
  .state("Work", Schema.mutable(Schema.Array(Schema.String)), ["Work", "Next", "Done"])
  .state("Next", Schema.Void, ["Done"])
  .exit("Done")
  .start("Start") {}

export type Context = Pick<Workflow.Context<typeof Job, "Work">, "to">

export const done = ({ to }: Context) => to.Done()

export const busy = Job.task("Work", () => Effect.never)

/** What happened, with the minute at which it did. */
export class Log {
  readonly lines: Array<string> = []

  add(what: string): Effect.Effect<void> {
    return Effect.map(Clock.currentTimeMillis, (now) => void this.lines.push(`${what} ${Math.floor(now / minute)}`))
  }

  end(what: string) {
    return (context: Context) => Effect.as(this.add(what), done(context))
  }

  stay(what: string) {
    return <S>({ stay }: { readonly stay: () => S }) => Effect.as(this.add(what), stay())
  }
}

/** `down` kills the worker until `up`. Only signals and `cancel` apply to a run in memory. */
type Action =
  "Go" | "Poke" | "Nudge" | "Skip" | "Ask" | "cancel" | "pause" | "resume" | "retry" | "crash" | "down" | "up"

type Acting = Effect.Effect<unknown, unknown, Job | Durable.Journal>

export interface Trial {
  /** Returns the handler of `Work`. The tests build handlers of many types, so they are not checked against `Job`. */
  readonly work: (log: Log) => unknown
  /** Replaces `work` from the first `up` on. */
  readonly deployed?: (log: Log) => unknown
  readonly next?: (log: Log) => unknown
  /** The delay of the transition into `Work`, in minutes. */
  readonly delay?: number
  readonly actions?: Readonly<Record<number, Action>>

  /** Workflows that `Work` calls. Their worker is never down, and `crash` does not apply. */
  readonly children?: Layer.Layer<never, unknown, Durable.Journal>
}

export const places = ["in memory", "in a journal"] as const

/** Runs a job for three hours. Returns its log, its last snapshot, the warnings and the number of writes. */
export const playJob = (place: (typeof places)[number], trial: Trial) => {
  const { actions = {}, children, delay, deployed, next, work } = trial
  const [log, memory, warnings] = [new Log(), new MemoryDatabase(), [] as Array<string>]
  const Start = ({ to }: Workflow.Context<typeof Job, "Start">) =>
    delay === undefined ? to.Work([]) : to.Work.after(delay * minute, [])
  const jobWith = (Work: unknown) =>
    untyped<Workflow.Workflow<typeof Job, unknown, never>>(
      Job.implement(untyped<never>({ Start, Work, Next: next?.(log) ?? done }))
    )
  let job = jobWith(work(log))
  let writes = 0
  const witness = { written: () => void writes++, forget: () => {} }

  const inMemory = Effect.map(
    Effect.flatMap(Layer.build(inMemoryLayer(job)), (jobs) => Effect.provide(Job.fork([], { id: "j" }), jobs)),
    (handle) => ({
      act: (action: Action): Acting => (action === "cancel" ? handle.interrupt : handle.signal(untyped<"Go">(action))),
      snapshot: handle.snapshot
    })
  )
  const inJournal = Effect.gen(function* () {
    const called = yield* Layer.build(children ?? Layer.empty)
    const worker = Layer.provide(
      Layer.suspend(() => Durable.layer(job, abruptly)),
      Layer.succeedContext(called)
    )
    // Only one process can own a journal in memory, so a job that calls children shares their process.
    const start = children ? Effect.as(Layer.build(Layer.fresh(worker)), () => {}) : keepUp(memory, worker, witness)
    const scope = yield* Effect.scope
    let process: { readonly scope: Scope.Closeable; readonly kill: () => void }
    const up = Effect.gen(function* () {
      const own = yield* Scope.fork(scope)
      process = { scope: own, kill: yield* Scope.provide(start, own) }
    })
    yield* Effect.andThen(up, Durable.start(Job, [], { id: "j" }))
    const act = (action: Action): Acting => {
      if (action === "up") {
        if (deployed !== undefined) job = jobWith(deployed(log))
        return up
      }
      if (action === "crash") return Effect.sync(() => process.kill())
      if (action === "down") return Effect.suspend(() => Scope.close(process.scope, Exit.void))
      if (action === "cancel") return Durable.cancel(Job, "j")
      if (action === "retry") return Durable.retry(Job, "j")
      if (action === "pause") return Durable.pause(Job, "j")
      return action === "resume" ? Durable.resume(Job, "j") : Job.signal("j", untyped<"Go">(action))
    }
    return { act, snapshot: Durable.get(Job, "j") }
  })

  const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
  const client = Layer.provideMerge(Durable.client(Job), Layer.succeed(Durable.Journal, make(memory)))
  return Effect.gen(function* () {
    const { act, snapshot } = place === "in memory" ? yield* inMemory : yield* inJournal
    for (const [minutes, action] of Object.entries(actions))
      yield* Effect.forkScoped(
        Effect.delay(
          Effect.suspend(() => act(action)),
          Number(minutes) * minute
        )
      )
    const run = yield* Effect.delay(snapshot, "3 hours")
    return { lines: [...log.lines], run, warnings, writes }
  }).pipe(Effect.scoped, Effect.provide([client, Logger.layer([logger])]), passing)
}

export const linesOf = (...args: Parameters<typeof playJob>) => Effect.map(playJob(...args), ({ lines }) => lines)
