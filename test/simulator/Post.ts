/** Sends signals with a `start` to one id, and asks what its runs have taken. */
import { Effect, Layer, Schedule, Semaphore } from "effect"
import * as Durable from "sluice/durable"
import { judgeLetters } from "./oracle/letters.ts"
import { defineDesk } from "./program/desk.ts"
import type { Network } from "./world/Network.ts"
import { clientSlot, type Journal } from "./world/storages.ts"
import { Process, type World } from "./world/World.ts"

/** Pauses before the letters of a round, in milliseconds. They meet a run that waits, that is about to end, and that has ended. */
const pauses = [0, 0, 100, 0, 0, 800, 2000]

export class Post {
  private readonly world: World
  private readonly network: Network
  private readonly Desk: ReturnType<typeof defineDesk>
  private readonly accepted: Array<number> = []
  /** A second sender would wait for the transaction of the first in real time, while virtual time stands. */
  private readonly turn = Semaphore.makeUnsafe(1)
  private letters = 0

  constructor(world: World, network: Network) {
    this.world = world
    this.network = network
    this.Desk = defineDesk(world.suffix)
  }

  /** Sends some letters, and then the first of the life again, without and with `start`. */
  readonly round = Effect.gen({ self: this }, function* () {
    for (const pause of pauses) {
      yield* Effect.sleep(pause)
      const n = ++this.letters
      const end = n % 3 === 0 ? "rollback" : "commit"
      const isJoined = this.world.life.letters === "inTransactions" && n % 2 === 0
      const joined = isJoined ? this.network.transaction((journal) => this.send(n, journal), end) : undefined
      if (joined && end === "rollback") yield* Effect.ignore(joined)
      else {
        yield* Effect.orDie(joined ?? this.insist(n))
        this.accepted.push(n)
        this.world.log(`letter ${n}: accepted`)
      }
    }
    yield* this.insist(1, false)
    yield* this.insist(1)
  }).pipe(this.turn.withPermits(1))

  readonly judge = Effect.gen({ self: this }, function* () {
    const listing = Effect.provide(Durable.list(this.Desk, { limit: 1000 }), this.client(this.network.connect()))
    const runs = yield* Effect.repeat(Effect.delay(Effect.orDie(listing), "5 seconds"), {
      until: (runs) => runs.every(({ status }) => status === "done"),
      times: 60
    })
    judgeLetters(
      this.world,
      this.accepted,
      runs.toReversed().flatMap((run) => (run.state === "Filed" ? run.payload : []))
    )
  }).pipe(this.turn.withPermits(1))

  private insist(n: number, starts = true): Effect.Effect<void> {
    const sending = this.send(n, this.network.connect(new Process(clientSlot)), starts)
    return Effect.orDie(
      Effect.retry(sending, { schedule: Schedule.spaced(1000), while: ({ _tag }) => _tag === "JournalUnavailable" })
    )
  }

  private send(n: number, journal: Layer.Layer<Journal>, starts = true) {
    const letter = {
      signal: "Letter",
      payload: n,
      id: `l${n}`,
      ...(starts && { start: { input: undefined } })
    } as const
    return Effect.provide(Durable.signal(this.Desk, "desk", letter), this.client(journal))
  }

  private client(journal: Layer.Layer<Journal>) {
    return Layer.provide(Durable.client(this.Desk), journal)
  }
}
