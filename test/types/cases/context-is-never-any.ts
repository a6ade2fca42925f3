// Rejects a wrong use of a context that the compiler finds only late, or only through a computed key.
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import { Pay, Sale, Wrap } from "../right/library.ts"

declare const signal: string

Sale.handlers({ Wrap, Pay: ({ to }) => to.Sent() }) // expect: "'Sent' does not exist"
Sale.merge([{ Wrap }, { Pay: ({ to }) => to.Sent() }]) // expect: "'Sent' does not exist"
Pay.on({ [signal]: ({ to }) => to.Sent() }) // expect: "'Sent' does not exist"

Workflow.activity(
  Effect.fn(function* (_: string, context) {
    context.payload // expect: "'payload' does not exist"
  }),
  Schema.Void
)
