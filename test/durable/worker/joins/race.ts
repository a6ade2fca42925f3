/** A race for a hotel room, whose process is replaced at a chosen moment. */
import { Context, Effect, Exit, Layer, Schema, Scope, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Strategy } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { keepUp, passing } from "../../../support/processes.ts"

class Stay extends Workflow.durable("Stay", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Book", Schema.Void, ["Booked"])
  .exit("Booked", Schema.Array(Schema.String))
  .start("Book") {}

/** How many seconds each hotel takes to answer. */
const seconds = { farthest: 30, far: 20, middle: 10, near: 5 }
type Hotel = keyof typeof seconds
const hotels: ReadonlyArray<Hotel> = ["farthest", "far", "middle", "near"]

export const forms = [
  "a list",
  "an iterator",
  "a stream",
  "guarded items",
  "a split",
  "a split with a plain branch"
] as const

export interface Race {
  readonly form: (typeof forms)[number]
  readonly rule: Strategy<unknown, number, { readonly value: string }>
  /** With `"parking"`, the first refund fails, and the run is unloaded until that refund is retried. */
  readonly stop: "a crash" | "a shutdown" | "parking"
  readonly stopAtSeconds: number
  readonly downSeconds?: number
}

interface Keyed<Key extends string> {
  readonly run: Readonly<Record<Key, string>>
}

/**
 * Returns the join's winners, the rooms that stay booked, and all rooms that were ever booked. After the restart, every
 * hotel answers immediately, so a loser that runs again has the best chance to overtake a stored winner.
 */
export const race = ({ downSeconds = 0, form, rule, stop, stopAtSeconds }: Race) => {
  const bookings = new Map<string, Hotel>()
  const refunded = new Set<string>()
  let hasRestarted = false
  let services = Context.empty()
  const book =
    (hotel: Hotel) =>
    ({ run }: Keyed<"idempotencyKey">): Effect.Effect<string> | Promise<string> => {
      bookings.set(run.idempotencyKey, hotel)
      if (hasRestarted) return Effect.succeed(hotel)
      const answer = Effect.as(Effect.sleep(seconds[hotel] * 1000), hotel)
      // Under `.undo`, the late result of a Promise is stored, whereas that of an Effect is discarded.
      return hotel === "far" ? Effect.runPromiseWith(services)(answer) : answer
    }
  const refund = ({ run }: Keyed<"workKey">) =>
    Effect.suspend(() => {
      if (stop === "parking" && !hasRestarted) return Effect.fail("down")
      refunded.add(run.workKey)
      return Effect.sleep("2 seconds")
    })
  const retry = { times: 1, delay: "1 hour" } as const
  const forAll = <A>(make: (hotel: Hotel) => A) => ({
    farthest: make("farthest"),
    far: make("far"),
    middle: make("middle"),
    near: make("near")
  })
  const join = ({ results, to }: Workflow.Context<typeof Stay, "Book"> & { readonly results: object }) =>
    Effect.as(Effect.sleep("10 seconds"), to.Booked(winnersOf(results)))

  const split = () => {
    const sofa = () => (hasRestarted && rule._tag === "any" ? Effect.succeed("sofa") : Effect.never)
    const branches: ReturnType<typeof forAll<ReturnType<typeof book>>> = {
      ...(form !== "a split" && { sofa }),
      ...forAll(book)
    }
    const stored = Stay.split("Book", branches).journal(forAll(() => Schema.String))
    const refunds = forAll(() => refund)
    return stored.undo(refunds, { retry, grace: "1 minute" }).join(rule, join)
  }
  const forEach = () => {
    const items = (): Iterable<Hotel> | Stream.Stream<Hotel> =>
      form === "a stream" ? Stream.fromIterable(hotels) : form === "an iterator" ? hotels.values() : hotels
    // The guard also delays a stored result, and delays those of the winners most.
    const stored = Stay.forEach("Book", items, (context) => book(context.item)(context), { name: ({ item }) => item })
      .policy((each) =>
        form === "guarded items" ? each.guard((work, { item }) => Effect.delay(work, 100 - seconds[item])) : each
      )
      .journal(Schema.String)
    return stored.undo(refund, { retry, grace: "1 minute" }).join(rule, join)
  }
  const stay = Stay.implement({ Book: form.startsWith("a split") ? split() : forEach() })

  const memory = new MemoryDatabase()
  const journal = () => Layer.succeed(Durable.Journal, make(memory))
  const worker = Layer.unwrap(
    Effect.suspend(() =>
      Effect.as(Effect.sleep(hasRestarted ? downSeconds * 1000 : 0), Durable.layer(stay, { shutdownTimeout: 0 }))
    )
  )
  return Effect.gen(function* () {
    services = yield* Effect.context<never>()
    const id = yield* Durable.start(Stay, undefined)
    const firstProcess = yield* Scope.make()
    const kill = stop === "a crash" ? yield* keepUp(memory, worker) : undefined
    if (kill === undefined) yield* Layer.buildWithScope(Layer.provide(worker, journal()), firstProcess)
    yield* Effect.sleep(stopAtSeconds * 1000)
    yield* Scope.close(firstProcess, Exit.void)
    hasRestarted = true
    if (kill === undefined) yield* keepUp(memory, Layer.fresh(worker))
    else kill()
    const { payload: winners } = yield* Durable.wait(Stay, id)
    const kept = [...bookings].flatMap(([key, hotel]) => (refunded.has(key) ? [] : hotel))
    return { winners, kept: kept.sort(), booked: [...bookings.values()].sort() }
  }).pipe(Effect.provide(Layer.provideMerge(Durable.client(Stay), journal())), passing)
}

const winnersOf = (results: object): ReadonlyArray<string> => {
  if ("value" in results) return [String(results.value)]
  const successes = "successes" in results ? results.successes : results
  return Array.isArray(successes) ? successes.flatMap(winnersOf).sort() : []
}
