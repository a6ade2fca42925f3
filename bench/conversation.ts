/**
 * Checks that a long conversation does not slow down. Each of its 1,000 turns is a signal that appends 2 kB to a list
 * in the store, and the run parks between turns.
 */
import assert from "node:assert/strict"
import { randomBytes } from "node:crypto"
import { Effect, Layer, Schedule, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as z from "zod"
import { type Cost, costOf } from "./cost.ts"

export const turns = 1000

class Chat extends Workflow.durable("Chat", { timeout: Infinity })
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

type Journal = Layer.Layer<Durable.Journal, unknown>

/**
 * Starts a conversation with one client following it and one waiting for it. A turn's cost includes both clients and
 * the sender.
 */
const begin = (journal: Journal) =>
  Effect.gen(function* () {
    const provided = Effect.provide(yield* Layer.build(Layer.fresh(Layer.provide(Durable.layer(chat), journal))))
    const id = yield* provided(Durable.start(Chat, 1))
    yield* Effect.forkScoped(provided(Stream.runDrain(Durable.follow(Chat, id))))
    yield* Effect.forkScoped(provided(Durable.wait(Chat, id)))
    const parked = Effect.repeat(Durable.list(Chat, { status: "running" }), {
      schedule: Schedule.spaced(5),
      while: (runs) => runs.length > 0
    })
    const turn = Effect.suspend(() => costOf(Chat.signal(id, "Message", kilobyte())))
    return { turn: provided(Effect.tap(turn, Effect.delay(parked, 5))), run: provided(Durable.get(Chat, id)) }
  })

/**
 * Times the first 100 turns of a conversation in `short` and the last 100 of one in `long`, alternating between the
 * two.
 */
export const converse = (short: Journal, long: Journal): Effect.Effect<ReadonlyArray<readonly [Cost, Cost]>, unknown> =>
  Effect.gen(function* () {
    const [early, late] = [yield* begin(short), yield* begin(long)]
    yield* Effect.replicateEffect(late.turn, turns - 100)
    const costs = yield* Effect.replicateEffect(Effect.zip(early.turn, late.turn), 100)
    assert.equal((yield* late.run).store.lines?.length, 2 * turns)
    return costs
  }).pipe(Effect.scoped)
