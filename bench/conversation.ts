/** A conversation of 1,000 turns of 2 kB. Each turn is a request, whose handler appends to a list. The run parks between the turns. */
import assert from "node:assert/strict"
import { randomBytes } from "node:crypto"
import { Effect, Layer, Schedule, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { z } from "zod"
import { type Cost, costOf } from "./cost.ts"

export const turns = 1000

class Chat extends Workflow.define("Chat")
  .store({ lines: z.array(z.object({ role: z.string(), text: z.string() })).max(5000) }, { lines: [] })
  .signal("Message", z.string(), { reply: z.null(), early: "keep" })
  .state("Listen", z.int(), ["Listen", "Closed"])
  .exit("Closed")
  .start("Listen") {}

const chat = Chat.implement({
  Listen: Chat.wait("Listen", {
    *Message({ payload, signal, store, to }) {
      yield* store.append("lines", { role: "user", text: signal }, { role: "model", text: kilobyte() })
      return payload < turns ? to.Listen(payload + 1).reply(null) : to.Closed().reply(null)
    }
  })
})

const kilobyte = () => randomBytes(750).toString("base64")

/** Returns the cost of each turn, with its sender, a follower and a waiter. */
export const converse = <E>(journal: Layer.Layer<Durable.Journal, E>): Effect.Effect<ReadonlyArray<Cost>, unknown> =>
  Effect.gen(function* () {
    const id = yield* Durable.start(Chat, 1)
    yield* Effect.forkChild(Stream.runDrain(Durable.follow(Chat, id)))
    yield* Effect.forkChild(Durable.wait(Chat, id))
    const parked = Effect.repeat(Durable.list(Chat, { status: "running" }), {
      schedule: Schedule.spaced(1),
      while: (runs) => runs.length > 0
    })
    const turn = Effect.suspend(() => costOf(Chat.signal(id, "Message", kilobyte())))
    const costs = yield* Effect.replicateEffect(Effect.andThen(Effect.delay(parked, 3), turn), turns)
    assert.equal((yield* Durable.get(Chat, id)).store.lines?.length, 2 * turns)
    return costs
  }).pipe(Effect.provide(Layer.provide(Durable.layer(chat), journal)))
