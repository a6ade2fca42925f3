/**
 * One real journal, as several simulated processes see it. Reads, writes and ownership are real. Notifications between processes are
 * simulated, because real ones take real time.
 */
import { Effect, Exit, Fiber, Latch, Record, Scope } from "effect"
import type { Journal } from "./journals.ts"
import type { World } from "./World.ts"

type Method = (...args: ReadonlyArray<unknown>) => Effect.Effect<unknown, unknown>

const writes = new Set(["create", "commit", "revise", "send", "withdraw"])
const ends = new Set(["done", "undone", "failed", "cancelled"])

export class SharedJournal {
  private readonly real: Journal
  private readonly world: World
  private readonly written = Latch.makeUnsafe()
  private readonly owners = new Set<{ readonly process: Journal; readonly changed: () => void }>()
  private ownership = Scope.makeUnsafe()

  constructor(real: Journal, world: World) {
    this.real = real
    this.world = world
  }

  /** Returns the journal of a new process. Each write of a worker for a run is a moment. */
  connect(isWorker: boolean): Journal {
    const { real, world } = this
    const members = Record.map<string, unknown, unknown>({ ...real }, (member, name) => {
      if (Effect.isEffect(member)) return world.time.query(member as Effect.Effect<unknown>)
      return (...args: ReadonlyArray<unknown>) => {
        // The members of a journal are Effects without services, or functions that return one.
        const query = world.time.query(Effect.suspend(() => (member as Method)(...args)))
        if (isWorker && name === "take") return Effect.tap(query, (runs) => this.taken(runs))
        if (!writes.has(name)) return query
        const write = Effect.tap(query, () => Effect.sync(() => this.notify(process)))
        return isWorker && name !== "send" ? this.betweenMoments(write) : write
      }
    })
    const process: Journal = {
      // Each member has the arguments and the result of the real one.
      ...(members as unknown as Journal),
      awaitEnd: (run) => this.awaitEnd(run),
      own: (changed) =>
        Effect.gen({ self: this }, function* () {
          const owning = real.own(() => {})
          yield* world.time.query(Scope.provide(owning, this.ownership))
          const owner = { process, changed }
          this.owners.add(owner)
          yield* Effect.addFinalizer(() => Effect.sync(() => this.owners.delete(owner)))
        })
    }
    return process
  }

  /** Frees the runs of the process that has ended, as its operating system does. */
  readonly release = Effect.suspend(() => {
    const { ownership } = this
    this.owners.clear()
    this.ownership = Scope.makeUnsafe()
    return this.world.time.query(Scope.close(ownership, Exit.void))
  })

  private betweenMoments(write: Effect.Effect<unknown, unknown>) {
    return Effect.gen({ self: this }, function* () {
      const name = this.world.nextWrite()
      yield* this.world.reach(`before ${name}`)
      return yield* Effect.tap(write, () => this.world.reach(`after ${name}`))
    })
  }

  private taken(runs: unknown) {
    return Array.isArray(runs) && runs.length > 0 ? this.world.reach(`after ${this.world.nextWrite()}`) : Effect.void
  }

  private notify(writer: Journal): void {
    for (const { changed, process } of this.owners) if (process !== writer) changed()
    this.written.openUnsafe()
    this.written.closeUnsafe()
  }

  private awaitEnd(run: number): ReturnType<Journal["awaitEnd"]> {
    return Effect.gen({ self: this }, function* () {
      while (true) {
        const written = yield* Effect.forkChild(this.written.await, { startImmediately: true })
        const [found] = yield* this.world.time.query(this.real.list({}, run + 1, 1))
        if (found?.key !== run || ends.has(found.status)) return
        yield* Fiber.join(written)
      }
    })
  }
}
