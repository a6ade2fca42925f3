/** Rejects a group that lacks a child, a service or `tags`, or has a workflow twice. */
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { Batch, batch, box, shop } from "../right/group.ts"

const withoutChild = Layer.provide(Durable.group().add(batch).layer(), MemoryJournal.layer)
export const noChild = Effect.runFork(Layer.launch(withoutChild)) // expect: "Type 'Box' is not assignable to type 'never'"
export const noService = Effect.runFork(Layer.launch(Layer.provide(shop.layer(), MemoryJournal.layer))) // expect: "Type 'Courier' is not assignable to type 'never'"

export const noOptions = Durable.group().add(box) // expect: 'Expected 2 arguments'
export const noTags = Durable.group().add(box, { concurrency: 1 }) // expect: "'tags' is missing"
export const wrongTags = Durable.group().add(box, { tags: ({ input }) => ({ customer: input.name }) }) // expect: "'name'"

export const twice = shop.add(batch) // expect: "workflow 'Batch' is added twice: remove one"
export const definition = Durable.group().add(Batch) // expect: "'typeof Batch'", 'Workflow<'
export const misspelt = Durable.group().add(batch, { concurency: 1 }) // expect: "'concurency'", "'concurrency'"
export const misplaced = shop.layer({ concurrency: 1 }) // expect: "'concurrency' does not exist"
