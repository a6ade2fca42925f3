/** The memory journal finds its due runs without looking at the others. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { playWith } from "../../support/business.ts"

class Approval extends Workflow.durable("Approval", { timeout: "1 day" })
  .signal("Go")
  .state("Await", Schema.Void, ["Done"])
  .exit("Done")
  .start("Await") {}

const approval = Approval.implement({ Await: Approval.wait("Await", { Go: ({ to }) => to.Done() }) })

it.live("waking one of 1,000 waiting runs reads the status of few others", () =>
  playWith(Durable.layer(approval))(function* ({ memory }) {
    yield* Effect.forEach(Array.range(1, 1000), (n) => Durable.start(Approval, undefined, { id: `a-${n}` }))
    yield* Effect.sleep("1 minute")
    const inspected = new Set<number>()
    for (const run of memory.runs.values()) {
      const { key, record, standing } = run
      const get = () => inspected.add(key) && standing
      if (record.id !== "a-500") Object.defineProperty(run, "standing", { get })
    }
    yield* Durable.signal(Approval, "a-500", { signal: "Go" })
    yield* Durable.wait(Approval, "a-500")
    expect(inspected.size).toBeLessThan(50)
  })
)
