/** Generates steps that keep a total and a list of lines in the store, while they are retried, raced, undone and restarted. */
import { Effect, Random, Schedule, Schema } from "effect"
import { Join, type Types, Workflow } from "sluice"

const define = (builder: ReturnType<typeof durable>) =>
  builder
    .store({ total: Schema.Int, lines: Schema.Array(Schema.Int) }, { total: 0, lines: [] })
    .signal("Tip", Schema.Int)
    .state("Charge", Schema.Void, ["Rest"])
    .state("Rest", Schema.Array(Schema.Int), ["Done"])
    .exit("Done", Schema.Array(Schema.Int))
    .start("Charge")

const durable = () => Workflow.durable("Bill", { timeout: "1 day" })

export const Bill = define(durable())

/** The cast lets both definitions share their handlers. */
export const BillInMemory = define(Workflow.define("Bill") as never)

type Store = Types.BranchContext<typeof Bill, "Charge">["store"]

export const tips = [1_000_000, 2_000_000, 4_000_000]

/** What the catch adds in the place of `amount`. */
export const fallbackFor = (amount: number) => amount * 7

const oneOf = <const A>(...all: ReadonlyArray<A>) =>
  Effect.map(Random.nextIntBetween(0, all.length - 1), (index) => all[index]!)

const either = oneOf(false, true)

/** Quarters of a second often coincide, which tests branches that end together. */
const millis = Effect.map(Random.nextIntBetween(1, 12), (quarters) => quarters * 250)

const chargeOf = (amount: number) =>
  Effect.all({
    amount: Effect.succeed(amount),
    before: millis,
    after: millis,
    /** How many calls go wrong before one succeeds. */
    mishaps: oneOf(0, 1, 2, Infinity),
    mishap: oneOf("an error", "too slow")
  })

export const generate = Effect.all({
  shape: oneOf("a task", "a hedged task", "a poll", "all items", "all items", "a race", "a race"),
  charges: Effect.forEach([1, 10, 100, 1000], chargeOf),
  isAsync: either,
  repeatedBy: oneOf("a retry", "a retry", "a guard"),
  delay: oneOf(1000, 20_000),
  isStored: either,
  /** An undo may leave the store to Sluice, or subtract what a result has added, as it must for a completed step. */
  undo: oneOf("none", "ignores the store", "subtracts"),
  hasCatch: either,
  joinFailsOnce: either,
  concurrency: oneOf(1, 2, 4),
  tipPauses: Effect.forEach(tips, () => Effect.map(millis, (pause) => 3 * pause + 30)),
  restart: oneOf("a shutdown", "a kill"),
  restartPauses: Effect.forEach([0, 1], () => Effect.map(Random.nextIntBetween(0, 300), (tenths) => tenths * 100 + 60))
})

export type Plan = Effect.Success<typeof generate>

type Charge = Plan["charges"][number]

const add = (store: Store, amount: number) =>
  Effect.andThen(
    store.update("total", (total) => total + amount),
    store.append("lines", amount)
  )

const subtract = (store: Store, amount: number) =>
  Effect.andThen(
    store.update("total", (total) => total - amount),
    store.update("lines", (lines) => lines.toSpliced(lines.lastIndexOf(amount), 1))
  )

/** `runPromise` must use the test's clock. Each call of `workflowOf` begins with no calls made. */
export const workflowOf = (
  Definition: typeof Bill,
  plan: Plan,
  runPromise: <A, E>(effect: Effect.Effect<A, E>) => Promise<A>
) => {
  const calls = new Map<number, number>()
  let joinCount = 0
  const charge = ({ after, amount, before, mishap, mishaps }: Charge, store: Store) =>
    Effect.gen(function* () {
      const count = calls.set(amount, (calls.get(amount) ?? 0) + 1).get(amount)!
      yield* Effect.delay(add(store, amount), before)
      yield* Effect.sleep(count <= mishaps && mishap === "too slow" ? 9000 : after)
      return count <= mishaps && mishap === "an error" ? yield* Effect.fail("down") : amount
    })
  const call = <A, E>(effect: Effect.Effect<A, E>): Effect.Effect<A, E> =>
    // The cast is sound because Sluice treats a function that returns a Promise like one that returns an Effect.
    plan.isAsync ? (runPromise(effect) as never) : effect
  const undo = (store: Store, amount: number, hasResult: boolean) =>
    Effect.delay(plan.undo === "subtracts" && hasResult ? subtract(store, amount) : Effect.void, 500)
  const retry = { times: 2, delay: plan.delay }
  const again = <A, E, R>(work: Effect.Effect<A, E, R>) =>
    Effect.retry(work, { times: 2, schedule: Schedule.spaced(1000) })
  const Tip = ({
    signal,
    stay,
    store
  }: Pick<Workflow.SignalContext<typeof Bill, "Rest", "Tip">, "signal" | "stay" | "store">) =>
    Effect.as(add(store, signal), stay())

  const single = () => {
    const first = plan.charges[0]!
    const work = ({ store, to }: Workflow.Context<typeof Bill, "Charge">) =>
      call(Effect.map(charge(first, store), (amount) => to.Rest([amount])))
    const limited =
      plan.shape === "a poll"
        ? Definition.poll("Charge", work, { schedule: plan.delay, failures: 1 }).timeout(60_000)
        : Definition.task("Charge", work).timeout(8000)
    const hedged =
      plan.shape === "a hedged task" ? limited.guard((work) => Effect.race(work, Effect.delay(work, 1100))) : limited
    const repeated = plan.repeatedBy === "a guard" ? hedged.guard(again) : hedged.retry(retry)
    const undone = plan.undo === "none" ? repeated : repeated.undo(({ result, store }) => undo(store, 1, !!result))
    return undone.catch(({ store, to }) => Effect.as(add(store, fallbackFor(1)), to.Rest([fallbackFor(1)]))).on({ Tip })
  }

  const items = () => {
    const limited = Definition.forEach(
      "Charge",
      () => plan.charges.map(({ amount }) => amount),
      ({ index, store }) => call(charge(plan.charges[index]!, store)),
      { concurrency: plan.concurrency }
    ).policy((item) => {
      const repeated = plan.repeatedBy === "a guard" ? item.timeout(8000).guard(again) : item.timeout(8000).retry(retry)
      return plan.hasCatch
        ? repeated.catch(({ item, store }) =>
            Effect.delay(Effect.as(add(store, fallbackFor(item)), fallbackFor(item)), 750)
          )
        : repeated
    })
    const stored = limited.journal(Schema.Int)
    const undone = stored.undo(({ item, result, store }) => undo(store, item, result !== undefined))
    // The cast is sound because the three differ only in what else could be chained.
    const each = (plan.undo !== "none" ? undone : plan.isStored ? stored : limited) as typeof stored
    const join = ({ to }: Pick<Workflow.Context<typeof Bill, "Charge">, "to">, counted: ReadonlyArray<number>) =>
      Effect.delay(
        Effect.suspend(() =>
          plan.joinFailsOnce && joinCount++ === 0 ? Effect.fail("down") : Effect.succeed(to.Rest(counted))
        ),
        1000
      )
    const joined =
      plan.shape === "a race"
        ? each.join(Join.any, (context) => join(context, [context.results.value]))
        : each.join(Join.allSettled, (context) =>
            join(
              context,
              context.results.successes.map(({ value }) => value)
            )
          )
    // A durable join with undos takes no `.retry`.
    const isRetried = plan.undo === "none" && plan.repeatedBy === "a retry"
    const repeated = isRetried ? joined.retry(retry) : joined.guard(again)
    return (plan.joinFailsOnce ? repeated : joined).catch(({ to }) => to.Rest([])).on({ Tip })
  }

  return Definition.implement({
    Charge: plan.shape === "all items" || plan.shape === "a race" ? items() : single(),
    Rest: Definition.wait("Rest", { Tip }).after("10 minutes", ({ payload, to }) => to.Done(payload))
  })
}
