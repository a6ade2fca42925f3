/** An item without a `name` is named by its content, which must not reach the log of a durable run. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, play } from "../../../support/business.ts"
import { recordProblems } from "../../../support/faults.ts"

class Pay extends Workflow.durable("Pay", { timeout: "1 day" })
  .state("Each", Schema.Void, ["Done"])
  .exit("Done")
  .start("Each") {}

it.live.each([
  { options: {}, shown: "<redacted>", retried: "0" },
  { options: { name: () => "rent" }, shown: "rent", retried: "rent" }
])("the warnings about a slow item call it $shown", ({ options, retried, shown }) =>
  play(function* () {
    const Each = Pay.forEach(
      "Each",
      () => ["DE89-3704"],
      ({ attempt }) => (attempt < 6 ? Effect.fail("down") : Effect.never),
      options
    )
      .policy((item) => item.retry({ times: 30, delay: 10 }))
      .undo(() => Effect.void, { grace: "1 second" })
      .journal(Schema.Never)
      .join(Join.all, ({ to }) => to.Done())
    const log = recordProblems()
    yield* boot(Layer.provide(Durable.layer(Pay.implement({ Each }), abruptly), log.layer))
    const cancelling = Effect.flatMap(Durable.start(Pay, undefined), (id) =>
      Effect.delay(Durable.cancel(Pay, id), "1 minute")
    )
    yield* Effect.provide(cancelling, Durable.client(Pay))
    yield* Effect.sleep("1 minute")
    expect(log.lines).toEqual([
      expect.stringContaining(`Branch '${retried}' in state 'Each'`),
      expect.stringContaining(`undoes branch '${shown}'`)
    ])
  })
)
