/** Scenarios in which a child is called again, and cannot reuse the idempotency keys of the earlier call. */
import { Record } from "effect"
import { describe, expect, it } from "vitest"
import type { Life, Step } from "../life/Life.ts"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"
import { itHoldsWithPayments, limitsOf } from "./holds.ts"

/** `S1` mutates its items. The kill loses one mutation, so `S2` gets another payload after a retry. */
const withChangedPayload = (call: Partial<Step>, acts: NonNullable<Life["acts"]>): Life => ({
  steps: [
    { id: "S1", kind: "forEach", undo: true, mutates: true, sharedRate: true },
    { id: "S2", ...call, child: { steps: [{ id: "S2a" }, { id: "S2z" }], inMemory: true } },
    { id: "S3" }
  ],
  faults: [{ step: "S3" }],
  events: [{ act: "kill", step: "S1", after: 1001 }],
  acts
})

const retry = { act: "retry" } as const
const makeDurable = { act: "deploy", change: "durable", of: "S2" } as const

const retried = {
  "a run that was cancelled while blocked at an in-memory child does not repeat the child when retried":
    withChangedPayload({}, [retry, { act: "cancel" }, retry]),
  "a run that was cancelled while blocked at a newly durable child does not repeat the child when retried":
    withChangedPayload({}, [makeDurable, retry, { act: "cancel" }, retry]),
  "a newly durable child does not repeat the work that it did in memory for an item with another name":
    withChangedPayload({ kind: "forEach", concurrency: 1 }, [makeDurable, retry])
}

describe.each<[string, Partial<Life>]>([
  ["on an idle worker", {}],
  ["under `Durable.work`", { work: 20_000 }],
  ["on a full worker with a backlog and a slow journal", { orders: 3, slots: 1, lag: 5 }]
])("%s", (_, setup) => itHoldsWithPayments(Record.map(retried, (life) => ({ ...life, ...setup }))))

const calledTwice: Life = {
  steps: [{ id: "S0", child: { steps: [{ id: "S0a" }, { id: "S0b" }, { id: "S0z", retry: "long" }] }, guard: "again" }],
  faults: [{ step: "S0z", times: 6 }]
}

it("a child that repeats deleted steps is warned of", async () =>
  expect(await limitsOf({ ...calledTwice, keepVisits: true })).toEqual([
    "a child repeated steps that were deleted from its history, with a warning"
  ]))

it("a child with a complete history keeps its keys, without a warning", async () => {
  const { payments, trace } = await withStorages((storages) => simulate(calledTwice, storages))
  expect(payments).toBe(2)
  expect(trace.join("\n")).not.toContain("keep.visits")
})
