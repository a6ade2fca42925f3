/** Checks the entries and errors of `Durable.stream`. */
import { Schema, type Stream } from "effect"
import { type RunNotFound, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { StreamEntry, StreamOptions } from "sluice/types"
import { expectType } from "tsd"

class Chat extends Workflow.define("Chat")
  .event("Token", Schema.String, { keep: "all" })
  .state("Answer", Schema.String, ["Done"])
  .exit("Done")
  .start("Answer") {}

type Entries<E = never> = Stream.Stream<StreamEntry<typeof Chat>, Durable.JournalUnavailable | RunNotFound | E, Chat>
declare const options: StreamOptions

// The stream can fail with `RunNotReady` only if `unlessBlocked` may be true.
expectType<Entries>(Durable.stream(Chat, "c"))
expectType<Entries>(Durable.stream(Chat, "c", options))
expectType<Entries>(Durable.stream<typeof Chat>(Chat, "c", { after: 3 }))
expectType<Entries>(Durable.stream(Chat, "c", { unlessBlocked: false }))
expectType<Entries<Durable.RunNotReady>>(Durable.stream(Chat, "c", { ...options, unlessBlocked: true }))
expectType<Entries<Durable.RunNotReady>>(Durable.stream(Chat, "c", { unlessBlocked: Date.now() > 0 }))
