/** A hedge (a guard that races several attempts) never makes a child charge twice, wherever it is attached. */
import { assert, describe, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { everywhere, keepUp, passing } from "../../../support/processes.ts"

/** How the child workflow ends: it fails before its final state (`early`), fails in that state, or succeeds. */
type Way = "early" | "fails" | "succeeds"

const places = ["state", "join", "branch", "item", "items", "shared"] as const

type Place = (typeof places)[number]

type Work<A, E, R> = Effect.Effect<A, E, R>

const guards = {
  hedge: <A, E, R>(work: Work<A, E, R>) => Effect.race(work, Effect.delay(work, "1 minute")),
  three: <A, E, R>(work: Work<A, E, R>) => Effect.raceAll([work, work, work]),
  first: <A, E, R>(work: Work<A, E, R>) => Effect.raceFirst(work, work),
  /** The first attempt times out while its child is in the final state. */
  impatient: <A, E, R>(work: Work<A, E, R>) => Effect.raceAll([Effect.timeout(work, "90 minutes"), work, work])
}

interface Case {
  readonly place: Place
  readonly policy: keyof typeof guards
  readonly way: Way
  /** Whether the order calls the charge through an intermediate workflow. */
  readonly isNested?: boolean
  readonly isFinal?: boolean
  readonly isTolerant?: boolean
}

const setUp = (
  { isFinal = true, isNested = false, isTolerant = false, place, policy, way }: Case,
  isDurable: boolean
) => {
  const define = <const Name extends string>(name: Name) => declare(name, isDurable).failure(Schema.Unknown)
  const Charge = define("Charge")
    .state("Send", Schema.Void, ["Mail"])
    .state("Mail", Schema.Void, ["Done"], { final: isFinal })
    .exit("Done")
    .start("Send")
  const Middle = define("Middle").state("Pay", Schema.Void, ["Done"]).exit("Done").start("Pay")
  const Order = define("Order").state("Pay", Schema.Void, ["Done"]).exit("Done", Schema.String).start("Pay")
  const keys = new Set<string>()
  const later = (fails: boolean) => Effect.delay(fails ? Effect.fail("down") : Effect.void, "1 hour")
  const charge = Charge.implement({
    Send: ({ run, to }) => {
      keys.add(run.idempotencyKey)
      return Effect.as(later(way === "early"), to.Mail())
    },
    Mail: ({ to }) => Effect.as(later(way === "fails"), to.Done())
  })
  const middle = Middle.implement({
    Pay: Middle.task(
      "Pay",
      Workflow.call(Charge, () => undefined, { Done: ({ to }) => to.Done() })
    )
  })
  // The cast is sound because both child workflows have the same input and the same exit.
  const Child = (isNested ? Middle : Charge) as typeof Charge
  // The cast is sound because, as far as these tests are concerned, no policy changes the type of its work.
  const around = <S>(step: S): S => {
    const { guard } = step as Record<"guard", (given: unknown) => S>
    return guard.call(step, guards[policy])
  }
  const rule = (isTolerant ? Join.allSettled : Join.all) as typeof Join.all
  const call = Order.task(
    "Pay",
    Workflow.call(Child, () => undefined, { Done: ({ to }) => to.Done("done") })
  )
  const pay = Workflow.call(Child, () => undefined)
  const [split, each] = [Order.split("Pay", { pay }), Order.forEach("Pay", () => ["a.b/c"], pay)]
  const Pay = {
    state: () => around(call),
    join: () => around(split.join(rule, ({ to }) => to.Done("done"))),
    branch: () => split.policy({ pay: around }).join(rule, ({ to }) => to.Done("done")),
    item: () => each.policy(around).join(rule, ({ to }) => to.Done("done")),
    items: () => around(each.join(rule, ({ to }) => to.Done("done"))),
    shared: () => call
  }[place]() as typeof call
  const order = Order.implement({ Pay }, { policy: (step) => (place === "shared" ? around(step) : step) })
  // A guarded run is never parked, so every crash counts as a recovery.
  const options = { maxRecoveries: 100 }
  const middles = () => Layer.provideMerge(Durable.layer(middle, options), Durable.layer(charge, options))
  const orders = () => Durable.layer(order, options)
  const memory = new MemoryDatabase()
  const fromOutside = () => Layer.succeed(Durable.Journal, make(memory))
  const run = (layer: Layer.Layer<never, never, Durable.Journal>, dies: boolean) => {
    return Effect.gen(function* () {
      yield* keepUp(memory, layer, undefined, everywhere([dies]))
      yield* Durable.start(Order, undefined, { id: "o" })
      yield* Effect.sleep("10 days")
      return yield* Effect.exit(Durable.wait(Order, "o", { unlessBlocked: true }))
    }).pipe(Effect.provide(Layer.provideMerge(Durable.client(Order), fromOutside())))
  }
  const children = () => Layer.provideMerge(inMemoryLayer(middle), inMemoryLayer(charge))
  const clients = () => Layer.provide(Layer.merge(Durable.client(Middle), Durable.client(Charge)), fromOutside())
  const runs = {
    memory: () => Effect.provide(Effect.exit(Order.run(undefined)), Layer.provide(inMemoryLayer(order), children())),
    journal: () => run(Layer.provide(orders(), middles()), false),
    deaths: () => run(Layer.provide(orders(), middles()), true),
    clients: () => run(Layer.provide(Layer.provide(orders(), clients()), middles()), false)
  }
  return { keys, runs }
}

describe.each(["memory", "journal", "deaths", "clients"] as const)(
  "repeated calls to one child workflow (how the runs are hosted: %s)",
  (kind) => {
    /** Checks how the order ends, and how many different idempotency keys it has charged under. */
    const check = (testCase: Case, charges: number, end: RegExp) =>
      Effect.gen(function* () {
        const { keys, runs } = setUp(testCase, kind !== "memory")
        const exit = (yield* runs[kind]().pipe(Effect.provide(Logger.layer([])), passing))!
        assert.match(Exit.isSuccess(exit) ? exit.value.payload : Cause.pretty(exit.cause), end)
        assert.strictEqual(keys.size, charges)
      })

    describe.each(kind === "memory" || kind === "deaths" ? places : (["state", "item"] as const))(
      "raced calls (repeated part of the parent: %s)",
      (place) => {
        it.effect.each([
          ["hedge", "succeeds", false, 1, /^done$/],
          ["hedge", "succeeds", true, 1, /^done$/],
          ["three", "succeeds", false, 1, /^done$/],
          // A durable child that fails is blocked, and its parent waits.
          ...(kind === "memory"
            ? ([
                ["hedge", "fails", false, 1, /down/],
                ["three", "fails", true, 1, /down/],
                ["hedge", "early", false, 1, /down/]
              ] as const)
            : []),
          ["impatient", "succeeds", false, 1, /^done$|has only one child|timed out/]
        ] as const)(
          "a child's step keeps one idempotency key when the parent repeats the call (parent's policy: %s, child's outcome: %s, called indirectly: %s)",
          ([policy, way, isNested, charges, end]) => check({ place, policy, way, isNested }, charges, end)
        )

        // The child has no irreversible state, that is, none marked with `final: true`.
        it.effect("a child's step keeps one idempotency key when the parent races two attempts of the call", () =>
          check({ place, policy: "hedge", way: "succeeds", isFinal: false }, 1, /^done$/)
        )
      }
    )

    // The parent fails with the child's error.
    if (kind === "memory")
      it.effect(
        "a failing child does not duplicate its side effect when the parent races two attempts with `Effect.raceFirst`",
        () => check({ place: "state", policy: "first", way: "early" }, 1, /down/)
      )

    // No state of the nested child is marked `final`.
    it.effect(
      "a grandchild workflow does not duplicate its side effect when the parent races two attempts of one call",
      () => check({ place: "state", policy: "hedge", way: "succeeds", isFinal: false, isNested: true }, 1, /^done$/)
    )

    // The child's state is marked as irreversible with `final: true`.
    if (kind === "memory")
      it.effect.each([
        ["branch", "hedge", false],
        ["item", "hedge", true]
      ] as const)(
        "a parent with `Join.allSettled` completes when a raced child fails in an irreversible state (kind of repetition: %s %s)",
        ([place, policy, isNested]) => check({ place, policy, way: "fails", isNested, isTolerant: true }, 1, /^done$/)
      )
  }
)

// A state is marked as irreversible with `final: true`.
it.effect.each([false, true])(
  "a rollback compensates the one attempt of a hedged task in an irreversible state (durable: %s)",
  (isDurable) =>
    Effect.gen(function* () {
      const Ship = declare("Ship", isDurable)
        .state("Pay", Schema.Void, ["Send"])
        .state("Send", Schema.Void, ["Lost"], { final: true })
        .exit("Lost", Schema.Void, { rollback: true })
        .start("Pay")
      const [done, undone]: [Array<string>, Array<string>] = [[], []]
      const work = (key: string) => Effect.suspend(() => Effect.delay(Effect.succeed(done.push(key)), "1 hour"))
      const undo = ({ run }: { readonly run: { readonly workKey: string } }) =>
        Effect.sync(() => undone.push(run.workKey))
      const ship = Ship.implement({
        Pay: Ship.task("Pay", ({ run, to }) => Effect.as(work(run.idempotencyKey), to.Send()))
          .undo(undo)
          .guard(guards.hedge),
        Send: Ship.task("Send", ({ run, to }) => Effect.as(work(run.idempotencyKey), to.Lost()))
          .undo(undo)
          .guard(guards.hedge)
      })
      const journal = Layer.succeed(Durable.Journal, make(new MemoryDatabase()))
      const layer = isDurable ? Layer.provide(Durable.layer(ship), journal) : inMemoryLayer(ship)
      yield* passing(Effect.provide(Ship.run(undefined), layer))
      const [, ...sent] = done
      assert.strictEqual(sent.length, 1)
      assert.deepStrictEqual(undone, sent)
    })
)
