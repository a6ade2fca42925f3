/** Scenarios about time limits that meet a slow journal, downtime, a full worker or a guard. */
import { expect, it } from "vitest"
import type { Event, Life, Step } from "../life/Life.ts"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"

const undoable = { undo: true } as const
const split: Step = { id: "S0", kind: "split", ...undoable }
const child = { steps: [{ id: "S0a", ...undoable }, { id: "S0z" }] }
const lock: Event = { act: "lock", down: 12_000, step: "S0", nth: 3 }

const played = async (life: Life) => {
  const outcome = await withStorages((storages) => simulate({ retriesAtEnd: true, ...life }, storages))
  expect(outcome.violation).toBeUndefined()
  return outcome
}

const withDowntime = (step: Partial<Step>, trigger: Pick<Event, "step" | "on">): Life => ({
  grace: 100,
  steps: [{ ...split, join: "allSettled", catch: "next", ...step }],
  faults: [{ step: "S0", part: 2, times: 99 }],
  events: [{ act: "stop", down: 100_000, ...trigger }]
})

it.each<[string, Life]>([
  [
    "a timer is due while the results of an async join are written",
    { steps: [{ ...split, giveUp: "next", async: true }], events: [lock] }
  ],
  [
    "a date passes while they are written",
    { steps: [{ ...split, timeout: "date", catch: "next", async: true }], events: [lock] }
  ],
  [
    "a branch's timeout and then the join's pass during downtime",
    withDowntime({ each: "long", eachTimeout: "all", timeout: "long" }, { step: "S0", on: "answer" })
  ],
  [
    "a shutdown interrupts a function, so that the timeouts of the children beside it start over",
    {
      grace: 100,
      steps: [{ id: "S0", kind: "split", child: { steps: [{ id: "S0z" }] }, mixed: true, eachTimeout: "attempt" }],
      events: [{ act: "stop", down: 100_000, step: "S0z" }]
    }
  ],
  [
    "a shutdown comes while a child is being created, so that the branches' timeouts start over",
    {
      work: 2000,
      steps: [{ id: "S0", kind: "split", child: { steps: [{ id: "S0a" }] }, eachTimeout: "all" }],
      events: [
        { act: "stop", down: 20_000, step: "S0a" },
        { act: "slowWrite", down: 7000, step: "S0", on: "written" }
      ]
    }
  ]
])("nothing is refunded if %s", async (_, life) => {
  const { ledger, payments } = await played(life)
  expect(payments).toBeGreaterThan(1)
  expect(ledger.filter((line) => !line.endsWith("is paid"))).toEqual(["o-1 is done"])
})

it.each<[string, Life]>([
  [
    "a child has used up its wait for a late parent",
    {
      work: 10_000,
      steps: [{ id: "S0", kind: "split", join: "within", child: { steps: [{ id: "S0a" }] } }],
      events: [
        { act: "kill", step: "S0a" },
        { act: "kill", step: "S0a", on: "pay" },
        { act: "halt", step: "S0a", on: "pay" }
      ]
    }
  ],
  [
    "blocked children of other orders fill a bulkhead",
    { orders: 3, steps: [{ id: "S0", guardedBy: "bulkhead", child }], faults: [{ step: "S0z", times: 6 }] }
  ],
  [
    "the journal was slow to confirm the first result",
    { steps: [{ ...split, join: "any" }], events: [{ act: "slowAnswer", step: "S0", on: "answer" }] }
  ],
  [
    "a timer ended a race while a loser was being stopped",
    { steps: [{ ...split, join: "any", giveUp: "refuse" }], faults: [{ step: "S0", how: "slow" }] }
  ],
  [
    "an exit's payload that a deploy has outdated",
    {
      steps: [{ id: "S0" }, { id: "S1" }],
      faults: [{ step: "S1" }],
      acts: [
        { act: "deploy", change: "remove", of: "S1" },
        { act: "deploy", change: "field" }
      ]
    }
  ]
])("the simulator counts a case by its cause: %s", async (cause, life) => {
  const { cases, trace } = await played(life)
  expect([...trace, ...Object.values(cases).flatMap(Object.keys)].join("\n")).toContain(cause)
})

it("a late parent with a failed function is a stated limit for its punctual children", async () => {
  const { ledger } = await played(withDowntime({ child, mixed: true, timeout: "all" }, { step: "S0z", on: "pay" }))
  expect(ledger).toContain("o-1/S0:/0/S0z:/x to child is paid")
})

it("a child gives up if a crash before its first write loses the answer, and it is recovered after its timer", async () => {
  const { trace } = await played({
    slowReads: 3,
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", giveUp: "refuse" }] } }],
    events: [{ act: "kill", step: "S0a", on: "pay" }]
  })
  expect(trace.join("\n")).toContain("o-1/S0:/x/S0a: gives up")
})

it("branches get their timeouts again if a shutdown comes while a child is being created", async () => {
  const { trace } = await played({
    lag: 5,
    grace: 100,
    group: true,
    steps: [{ id: "S0", kind: "split", child: { steps: [{ id: "S0a" }] }, eachTimeout: "attempt" }],
    events: [
      { act: "stop", step: "S0a", down: 100_000 },
      { act: "slowAnswer", step: "S0", nth: 2 }
    ]
  })
  expect(trace.join("\n")).toContain("o-1 is done")
  expect(trace.join("\n")).not.toContain("blocked")
})

it("a quorum that a slow journal holds up counts, although a loser answers after the deadline", async () => {
  const { trace } = await played({
    steps: [{ id: "S0", kind: "split", giveUp: "refuse", undo: true, join: "atLeast", async: true }],
    faults: [{ step: "S0", how: "slow" }],
    events: [{ act: "slowAnswer", down: 20_000, step: "S0", nth: 3 }]
  })
  expect(trace.join("\n")).toContain("o-1 is done")
})

it("a running timer that ends a join refunds the children that finished beside a blocked one", async () => {
  const { trace } = await played({
    steps: [{ id: "S0", kind: "split", child, join: "allSettled", overall: "refuse" }],
    faults: [{ step: "S0" }]
  })
  expect(trace.join("\n")).toContain("o-1 is undone in Refused")
})

it("a signal that ends a join while its losers are being undone refunds the winners too", async () => {
  const { trace } = await played({
    work: 10_000,
    steps: [{ id: "S0", kind: "forEach", name: true, child, join: "allSettled", until: "second" }],
    faults: [{ step: "S0", refund: true, times: 99 }],
    events: [{ act: "halt", step: "S0z", on: "answer", after: 50 }]
  })
  expect(trace.join("\n")).toContain("o-1 is undone in Refused")
})

it("a race keeps its winner, although a slow loser outlasts the join's timeout", async () => {
  const { ledger } = await played({
    steps: [{ ...split, join: "any", timeout: "all", catch: "next" }],
    faults: [{ step: "S0", how: "slow" }]
  })
  expect(ledger.filter((line) => line.endsWith("is paid"))).toEqual(["o-1/S0:/1 to first is paid"])
})

it("a timer that a slow journal has postponed refunds the winners, if it ends a race during a slow undo", async () => {
  const { ledger } = await played({
    steps: [{ id: "S0", kind: "split", undo: true, join: "atLeast", giveUp: "refuse" }],
    faults: [{ step: "S0", part: 2, how: "slow", refund: true }],
    events: [{ act: "slowAnswer", down: 45_000, step: "S0", on: "answer" }]
  })
  expect(ledger.filter((line) => line.endsWith("is refunded"))).toHaveLength(3)
})
