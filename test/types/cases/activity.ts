// Rejects mistakes in declaring an activity, each with one error.
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { ActivityContext } from "sluice/types"
import * as z from "zod"
import { hold, reserve } from "../right/activities.ts"

Workflow.activity((sku: string) => sku) // expect: "needs the schema of its result"
Workflow.activity((sku: string, { run }) => sku + run.id).undo(({ input }) => input) // expect: "needs the schema of its result"
Workflow.activity((sku: string, { run }) => sku + run.id, Schema.Int) // expect: "does not match the value"
Workflow.activity(async () => ({ tier: "gold" }), z.object({ tier: z.enum(["free", "pro"]) })) // expect: "does not match the value"
Workflow.activity(() => new Date(), z.date()) // expect: "wants a Date"
Workflow.activity(async (_: string, { attempt }) => new Date(attempt), z.date()) // expect: "wants a Date"
Workflow.activity(async () => Effect.void, z.void()) // expect: "never run"
Workflow.activity((_: string, { payload }) => payload, z.void()) // expect: "'payload' does not exist"

// biome-ignore format: the error must be on one line.
Workflow.activity(Durable.once(() => Effect.void), Schema.Void) // expect: "cannot be Durable.once"
const once = Durable.once(({ run }: ActivityContext) => Effect.succeed(run.id))
Workflow.activity(once, Schema.String) // expect: "cannot be Durable.once"

hold.retry({ times: 3, while: (error) => error }).undo(({ input }) => input) // expect: "write .policy((work) => work.retry(...))"
reserve.timeout("1 second") // expect: "work.timeout(...)), before any .undo"
hold.catchTag("Down", ({ error }) => error) // expect: "work.catchTag(...)"
reserve.policy((work) => work.retry({ times: 1 })) // expect: "put .policy before .undo"
hold.policy((work) => work.catch(() => 0)) // expect: "'number' is not assignable to type 'string'"
reserve.undo(({ run }) => run.workKey) // expect: "already has .undo"
hold.undo(({ value }) => value) // expect: "'value' does not exist"
hold.undo(({ result }) => result?.trim())
hold.undo(({ result }) => result.trim()) // expect: "'result' is possibly 'undefined'"
hold.undo(async () => Effect.void) // expect: "never run"
