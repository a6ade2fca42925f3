/**
 * Uses `Testing.explore` to check that a shop never charges for an order without shipping it, in any order of events.
 */
import { Cause, Context, Effect, Exit, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { describe, expect, it } from "vitest"

class Unavailable extends Schema.TaggedError<Unavailable>()("Unavailable", {}) {}

class Bank extends Context.Service<
  Bank,
  {
    charge(key: string): Effect.Effect<boolean, Unavailable>
    refund(key: string): Effect.Effect<void>
  }
>()("Bank") {}

class Courier extends Context.Service<Courier, { collect(key: string): Effect.Effect<void, Unavailable> }>()(
  "Courier"
) {}

interface Mistakes {
  /** Uses a new key for the charge after each crash. */
  readonly forgetsKey?: boolean
  readonly rollsBack?: boolean
}

const make = ({ forgetsKey = false, rollsBack = true }: Mistakes = {}) => {
  class Order extends Workflow.durable("Order", { timeout: Infinity })
    .failure(CompensationFailed)
    .signal("Abort", Schema.Void)
    .fallback(["GivenUp"])
    .state("Charge", Schema.Void, ["Pick", "Declined"])
    .state("Pick", Schema.String, ["Ship", "Aborted"])
    .state("Ship", Schema.String, ["Shipped"])
    .exit("Shipped", Schema.Void)
    .exit("Declined", Schema.Void)
    .exit("Aborted", Schema.Void, { rollback: rollsBack })
    .exit("GivenUp", Schema.Void, { rollback: true })
    .start("Charge") {}
  let count = 0
  return Order.implement(
    {
      Charge: Order.task("Charge", function* ({ run, to }) {
        const key = forgetsKey ? `charge ${++count}` : run.idempotencyKey
        return (yield* Bank.use((_) => _.charge(key))) ? to.Pick(key) : to.Declined()
      }).undo(({ result, run }) => Bank.use((_) => _.refund(result?._tag === "Pick" ? result.payload : run.workKey))),
      Pick: Order.wait("Pick", { Abort: ({ to }) => to.Aborted() }).after("1 day", ({ payload, to }) =>
        to.Ship(payload)
      ),
      Ship: ({ payload, to }) =>
        Effect.map(
          Courier.use((_) => _.collect(payload)),
          () => to.Shipped()
        )
    },
    { policy: (step) => step.catchTag("Unavailable", ({ to }) => to.GivenUp()) }
  )
}

interface Town {
  readonly charged: Record<string, true>
  readonly collected: Record<string, true>
}

const explore = (mistakes?: Mistakes, surprises = 2) => {
  const world = Testing.world<Town>({ charged: {}, collected: {} })
  const services = Layer.merge(
    Layer.succeed(Bank)({
      charge: (key) =>
        world.ask("charge", {
          paid: ({ charged }) =>
            Effect.sync(() => {
              charged[key] = true
              return true
            }),
          // A bank gives the same answer when it is asked again with the same key.
          declined: ({ charged }) => Effect.sync(() => charged[key] === true),
          "paid, without an answer": ({ charged }) =>
            Effect.suspend(() => {
              charged[key] = true
              return Effect.fail(new Unavailable())
            })
        }),
      refund: (key) => world.ask("refund", { done: ({ charged }) => Effect.sync(() => void delete charged[key]) })
    }),
    Layer.succeed(Courier)({
      collect: (key) =>
        world.ask("collect", {
          done: ({ collected }) =>
            Effect.sync(() => {
              collected[key] = true
            }),
          "no courier": () => Effect.fail(new Unavailable())
        })
    })
  )
  return Testing.explore(make(mistakes), undefined, {
    world,
    services,
    signals: [{ signal: "Abort" }],
    cancel: true,
    surprises,
    invariant: ({ run, world: { charged, collected } }) =>
      Object.keys(charged).every((key) => collected[key]) || `${run.state}: charged, and not shipped`
  })
}

/** Returns the error message of an exploration that finds a violation. */
const violationOf = async (mistakes: Mistakes) => {
  const exit = await Effect.runPromiseExit(explore(mistakes))
  return Exit.isFailure(exit) ? String((Cause.squash(exit.cause) as Error).message) : "nothing"
}

describe("`Testing.explore`", () => {
  it("if the invariant always holds, the result says on how many finished runs it was checked", async () => {
    const { ends, processes } = await Effect.runPromise(explore({}, 1))
    expect(ends).toBeGreaterThan(5)
    expect(processes).toBeLessThan(5000)
  })

  it("the error shows the simplest sequence of events that violates the invariant", async () => {
    expect(await violationOf({ rollsBack: false })).toMatchInlineSnapshot(`
      "Aborted: charged, and not shipped:
        charge: paid
        Abort"
    `)
  })

  it("`explore` finds the bug in a service that ignores idempotency keys", async () => {
    expect(await violationOf({ forgetsKey: true })).toMatchInlineSnapshot(`
      "GivenUp: charged, and not shipped:
        charge: paid, without an answer · refund: done"
    `)
  })

  it("the search includes the case in which a state's timer expires while no process is running", async () => {
    class Rental extends Workflow.durable("Rental", { timeout: Infinity })
      .state("Charge", Schema.Void, ["Rented", "Late"])
      .exit("Rented")
      .exit("Late")
      .start("Charge") {}
    const world = Testing.world({ charged: false })
    const charge = world.ask("charge", {
      done: (present) =>
        Effect.sync(() => {
          present.charged = true
        })
    })
    const rental = Rental.implement({
      Charge: Rental.task("Charge", ({ to }) => Effect.as(charge, to.Rented())).after("1 day", ({ to }) => to.Late())
    })
    const search = Testing.explore(rental, undefined, {
      world,
      invariant: ({ run, world }) => run.state === "Rented" || !world.charged || "charged, and late"
    })
    const exit = await Effect.runPromiseExit(search)
    expect(Exit.isFailure(exit) && (Cause.squash(exit.cause) as Error).message).toMatchInlineSnapshot(`
      "charged, and late:
        charge: done · THE PROCESS DIES
        NO PROCESS IS UP FOR 1d"
    `)
  })
})
