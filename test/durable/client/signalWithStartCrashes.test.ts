/**
 * A process crashes in a state that handles signals sent with the `start` option, and the state times out before the
 * next process starts.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { playWith } from "../../support/business.ts"
import { keepUp } from "../../support/processes.ts"

class Till extends Workflow.durable("Till", { timeout: Infinity })
  .signal("Pay")
  .signal("Look")
  .state("Open", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Open") {}

const payAroundCrash = (sent: "before the crash" | "after the timeout", ending: "timeout" | "timer") =>
  playWith(Durable.client(Till))(function* ({ memory }) {
    const keys: Array<string> = []
    const waiting = Till.wait("Open", {
      Look: ({ stay }) => Effect.as(Effect.sleep(50), stay()),
      *Pay({ run, to }) {
        keys.push(run.idempotencyKey)
        yield* Effect.sleep(50)
        return to.Closed()
      }
    })
    const till =
      ending === "timeout"
        ? Till.implement({ Open: waiting.timeout("1 minute").catch(({ to }) => to.Closed()) })
        : Till.implement({ Open: waiting.after("1 minute", ({ to }) => to.Closed()) })
    let processes = 0
    const late = Effect.suspend(() => Effect.sleep(processes++ * 600_000))
    const kill = yield* keepUp(memory, Layer.unwrap(Effect.as(late, Durable.layer(till))))
    const pay = Durable.signal(Till, "t", { signal: "Pay", payload: undefined, start: { input: undefined } })
    yield* Durable.start(Till, undefined, { id: "t" })
    yield* Effect.sleep("30 seconds")
    yield* sent === "before the crash" ? pay : Till.signal("t", "Look")
    yield* Effect.sleep(20)
    kill()
    if (sent === "after the timeout") yield* Effect.delay(pay, "5 minutes")
    yield* Effect.sleep("1 hour")
    const { leftOver = [] } = yield* Durable.get(Till, "t")
    return { keys: new Set(keys).size, runs: (yield* Durable.list(Till)).length, leftOver: leftOver.length }
  })

// The signal has the `start` option, so passing it to a new run would give its handler a second key.
it.effect.each([
  ["before the crash", "timeout", { runs: 1, leftOver: 1 }],
  ["before the crash", "timer", { runs: 1, leftOver: 0 }],
  ["after the timeout", "timeout", { runs: 2, leftOver: 0 }],
  ["after the timeout", "timer", { runs: 2, leftOver: 0 }]
] as const)(
  "a worker crash does not give a signal's handler a second idempotency key (time of the signal and kind of deadline: %s, %s)",
  ([sent, ending, expected]) =>
    Effect.map(payAroundCrash(sent, ending), (result) => expect(result).toEqual({ keys: 1, ...expected }))
)
