/**
 * Tests signal-with-start. Sends numbered `Letter` signals with a `start` option to a single run id, and checks which
 * of them the resulting runs handled.
 */
import { Effect, Layer, Schedule, Semaphore } from "effect"
import * as Durable from "sluice/durable"
import { judgeLetters } from "./oracle/letters.ts"
import { defineDesk } from "./program/desk.ts"
import type { Network } from "./world/Network.ts"
import { clientSlot, type Journal } from "./world/Storage.ts"
import { Process, type World } from "./world/World.ts"

/**
 * The delay before each signal of a round, in milliseconds. The signals thus reach a run that is waiting, one that is
 * about to end, and one that has ended.
 */
const pauses = [0, 0, 100, 0, 0, 800, 2000]

export class Post {
  private readonly world: World
  private readonly network: Network
  private readonly Desk: ReturnType<typeof defineDesk>
  private readonly accepted: Array<number> = []
  /**
   * Allows one sender at a time. A second sender would wait for the first one's transaction in real time, while virtual
   * time is frozen.
   */
  private readonly turn = Semaphore.makeUnsafe(1)
  private letters = 0

  constructor(world: World, network: Network) {
    this.world = world
    this.network = network
    this.Desk = defineDesk(world)
  }

  /**
   * Sends a batch of new signals. Then resends the very first signal, without and with `start`, to test deduplication.
   */
  readonly round = Effect.gen({ self: this }, function* () {
    for (const pause of pauses) {
      yield* Effect.sleep(pause)
      const n = ++this.letters
      const end = n % 3 === 0 ? "rollback" : "commit"
      const isJoined = this.world.life.letters === "inTransactions" && n % 2 === 0
      const joined = isJoined ? this.network.transaction((journal) => this.send(n, journal), end) : undefined
      if (joined && end === "rollback") yield* Effect.ignore(joined)
      else {
        yield* Effect.orDie(joined ?? this.sendWithRetry(n))
        this.accepted.push(n)
        this.world.log(`letter ${n}: accepted`)
      }
    }
    yield* this.sendWithRetry(1, false)
    yield* this.sendWithRetry(1)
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

  private sendWithRetry(n: number, starts = true): Effect.Effect<void> {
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
