/** Tests in-memory runs in which a signal handler changes the Maps, Sets and Dates of a store value in place and then fails. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import type { Frozen } from "sluice/types"
import { z } from "zod"

const empty = () => ({ lines: [{ count: 0 }], totals: new Map([["sum", 0]]), seen: new Set<number>(), at: new Date(0) })

const add = (cart: Frozen<ReturnType<typeof empty>>) => {
  cart.totals.set("sum", cart.totals.get("sum")! + 1)
  cart.seen.add(cart.seen.size)
  cart.at.setTime(cart.at.getTime() + 1)
  return { ...cart, lines: [...cart.lines, { count: cart.lines.length }] }
}

const Cart = z.object({
  lines: z.array(z.object({ count: z.int() })),
  totals: z.map(z.string(), z.int()),
  seen: z.set(z.int()),
  at: z.date()
})

class Shop extends Workflow.define("Shop")
  .store({ cart: Cart, raw: Workflow.type<ReturnType<typeof empty>>() }, { cart: empty() })
  .signal("Add", Schema.Void)
  .state("Open", Schema.Void, ["Done"])
  .exit("Done", Schema.Unknown)
  .start("Open") {}

type Context = Pick<Workflow.Context<typeof Shop, "Open">, "store" | "to">

it.effect.each(["retry", "timeout", "beside work"] as const)(
  "an in-place store update is reverted when the signal handler that made it fails (setup of the state: %s)",
  (kind) => {
    let calls = 0
    const done = ({ store, to }: Context) => Effect.map(store.get("cart"), (cart) => to.Done(cart))
    const Add = ({ store, to }: Context) =>
      Effect.gen(function* () {
        const before = yield* store.get("cart")
        const { size } = before.seen
        yield* store.update("cart", add)
        expect(before.seen.size).toBe(size)
        if (calls++ === 0) yield* Effect.delay(Effect.fail("busy"), "5 seconds")
        return yield* done({ store, to })
      })
    const Open = {
      retry: Shop.wait("Open", { Add }).retry({ times: 1 }),
      timeout: Shop.wait("Open", { Add }).timeout("2 seconds").retry({ times: 1 }),
      "beside work": Shop.task("Open", ({ store }) =>
        Effect.andThen(Effect.delay(store.update("cart", add), "2 seconds"), Effect.never)
      )
        .on({ Add })
        .catch(done)
    }[kind]
    return Effect.gen(function* () {
      const run = yield* Shop.implement({ Open }).fork()
      yield* run.signal("Add")
      yield* TestClock.adjust("1 minute")
      expect((yield* Fiber.join(run.fiber)).payload).toEqual(add(empty()))
    })
  }
)

// Here a state's handler and a signal handler use the store concurrently.
it.effect("`store.set` does not copy a value that is declared with `Workflow.type`", () => {
  let reads = 0
  const cart = Object.defineProperty(empty(), "probe", { enumerable: true, get: () => reads++ })
  const Open = Shop.task("Open", ({ store }) =>
    store.set("raw", cart).pipe(
      Effect.andThen(
        Effect.delay(
          store.update("raw", (raw) => Object.assign(raw, { at: new Date(1) })),
          "2 seconds"
        )
      ),
      Effect.andThen(Effect.never)
    )
  )
    .on({
      Add: ({ store }) => Effect.andThen(store.set("raw", cart), Effect.delay(Effect.fail("busy"), "5 seconds"))
    })
    .catch(({ to }) => to.Done(undefined))
  return Effect.gen(function* () {
    const run = yield* Shop.implement({ Open }).fork()
    yield* TestClock.adjust(1)
    yield* run.signal("Add")
    yield* TestClock.adjust("1 second")
    expect(reads).toBe(0)
    yield* TestClock.adjust("1 minute")
    expect(cart.at).toEqual(new Date(1))
  })
})
