/** Runs fixed scenarios in which failures block a run, and checks that the simulator detects deliberately planted bugs. */
import { describe, expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import type { HandlerChange, Life } from "./life/Life.ts"
import { OtherBuild } from "./planted/OtherBuild.ts"
import { replacing } from "./planted/replacing.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const played = (life: Life) => withStorages((storages) => simulate(life, storages))

it("no invariant is violated in ten simulated scenarios where failures block the run", async () => {
  let blocks = 0
  for (let seed = 1; seed <= 10; seed++) {
    const outcome = await played(generate(seed, { journal: "memory", without: ["job", "letters", "shop"] }))
    expect(outcome, `seed ${seed}`).toMatchObject({ violation: undefined })
    blocks += outcome.blocks.length
  }
  expect(blocks).toBeGreaterThan(10)
})

// A failing branch blocks the run. New code is then deployed, and an operator retries the run.
it.each<[HandlerChange, ReadonlyArray<string>]>([
  ["laterTimer", ["0", "1", "2", "reminder"]],
  ["moreTimers", ["0", "1", "2", "reminder", "reminder2"]],
  ["moreBranches", ["0", "1", "2", "3", "reminder"]],
  // The deploy check rejects this change, so the old code keeps running.
  ["otherBranch", ["0", "1", "2", "reminder"]]
])(
  "retrying a blocked `split` after a deploy performs each branch's side effect exactly once (deployed change: %s)",
  async (change, parts) => {
    const { ledger, violation } = await played({
      retriesAtEnd: true,
      steps: [{ id: "S0", kind: "split", retry: "long", remind: true }],
      faults: [{ step: "S0", part: 2, how: "after", times: 99 }],
      acts: [
        { act: "deploy", change, of: "S0", stillDown: true },
        { act: "retry", stillDown: true }
      ]
    })
    expect(violation).toBeUndefined()
    expect(ledger.flatMap((line) => /:\/(\w+) .* is paid/.exec(line)?.[1] ?? []).sort()).toEqual(parts)
    expect(ledger.at(-1)).toBe("o-1 is done")
  }
)

// The first deploy adds a timer to the run's state. The second delays one that has fired.
it("a blocked run sends each reminder once, although two deploys change its timers", async () => {
  const { blocks, ledger, violation } = await played({
    retriesAtEnd: true,
    steps: [{ id: "S0", kind: "wait", remind: true }],
    faults: [{ step: "S0" }],
    acts: [
      { act: "deploy", change: "moreTimers", of: "S0" },
      { act: "deploy", change: "laterTimer", of: "S0" }
    ]
  })
  expect(violation).toBeUndefined()
  expect(blocks.join()).not.toContain("a deploy has moved or replaced it")
  expect(ledger.filter((line) => line.includes("/reminder "))).toHaveLength(1)
  expect(ledger.at(-1)).toBe("o-1 is done")
})

describe.each([undefined, "SQLite", "PostgreSQL"] as const)("with the database %s", (database) => {
  it.each(["wait", "split"] as const)(
    "a `%s` that a reminder has blocked gives up without an operator",
    async (kind) => {
      const { trace, violation } = await played({
        ...(database && { database }),
        steps: [{ id: "S0", kind, remind: true, giveUp: "refuse", retry: "long" }],
        faults: [
          { step: "S0", by: "reminder", times: 99 },
          { step: "S0", times: 99 }
        ]
      })
      expect(violation).toBeUndefined()
      expect(trace.join("\n")).toMatch(/is blocked.* 8\.\d+ o-1\/S0: gives up/s)
    }
  )
})

const lostAnswer: Life = { steps: [{ id: "S0", undo: true }, { id: "S1" }], faults: [{ step: "S1", how: "after" }] }

it("the simulator detects an engine that repeats completed work without `repeat`", async () => {
  const life: Life = {
    steps: [{ id: "S0" }, { id: "S1" }],
    faults: [{ step: "S1" }],
    acts: [{ act: "retryVisit" }],
    retriesAtEnd: true
  }
  const repeating =
    "export const retry = (Order, id, options) => Durable.retry(Order, id, { ...options, repeat: true })"
  await using broken = new OtherBuild(replacing(repeating))
  expect((await played(life)).violation).toBeUndefined()
  expect((await broken.simulate(life)).violation?.law).toBe("repeated without `repeat`")
})

it.each([
  [
    "`retry` uses a new idempotency key, and `cancel` refunds nothing",
    `export const retry = (Order, id) => Durable.retry(Order, id, { visit: 1 })
    export const cancel = (Order, id) => Durable.cancel(Order, id, { compensate: false })`,
    { retry: "paid twice", cancel: "ended, and a payment is still owed" }
  ],
  [
    "`retry` and `cancel` do nothing",
    "export const retry = Durable.get, cancel = Durable.get",
    { retry: "retried, and still blocked", cancel: "cancelled, and still open" }
  ]
])("the simulator detects a deliberate bug in the engine (bug: %s)", async (_, code, laws) => {
  await using broken = new OtherBuild(replacing(code))
  for (const ending of ["retry", "cancel"] as const) {
    const life: Life = { ...lostAnswer, ...(ending === "retry" && { retriesAtEnd: true }) }
    expect((await played(life)).violation).toBeUndefined()
    expect((await broken.simulate(life)).violation?.law).toBe(laws[ending])
  }
})
