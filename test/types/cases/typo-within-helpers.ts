/** Rejects a misspelt target in a handler that is wrapped in a helper. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"

class Order extends Workflow.define("Order")
  .signal("Approval", Schema.String)
  .state("Check", Schema.String, ["Paid", "Refused"])
  .exit("Paid", Schema.Number)
  .exit("Refused", Schema.Void)
  .start("Check") {}

declare const isRich: boolean
declare const same: <A>(f: A) => A
declare const first: <A>(all: ReadonlyArray<A>) => A
declare const choose: <A>(one: A, other: A) => A
declare const logged: <C, Out>(f: (context: C) => Out) => (context: C) => Out
declare const traced: (name: string) => <C, A>(f: (context: C) => Effect.Effect<A>) => (context: C) => Effect.Effect<A>
declare function overloaded(name: string): string
declare function overloaded<A>(f: A): A

type Check = (context: Workflow.Context<typeof Order, "Check">) => unknown

// A handler that is passed through a generic helper still gets its typed context.
export const layer = Workflow.layer(Order.implement({ Check: same(({ to }) => to.Typo()) })) // expect: "'Typo'"
export const part = Order.handlers({ Check: same(({ to }) => to.Typo()) }) // expect: "'Typo'"
export const whole = Order.implement(same({ Check: ({ to }) => to.Typo() })) // expect: "'Typo'"
export const workflows = [
  Order.implement({ Check: same(({ to }) => to.Typo()) }), // expect: "'Typo'"
  Order.implement({ Check: logged(({ to }) => to.Typo()) }), // expect: "'Typo'"
  Order.implement({ Check: traced("check")(({ to }) => Effect.succeed(to.Typo())) }), // expect: "'Typo'"
  Order.implement({ Check: overloaded(({ to }) => to.Typo()) }), // expect: "'Typo'"
  Order.implement({ Check: first([({ to }) => to.Typo()]) }), // expect: "'Typo'"
  Order.implement({
    Check: choose(
      ({ to }) => to.Typo(), // expect: "'Typo'"
      ({ to }) => to.Paid(1)
    )
  }),
  Order.implement({ Check: isRich ? ({ to }) => to.Typo() : ({ to }) => to.Paid(1) }), // expect: "'Typo'"
  Order.implement({ Check: (({ to }) => to.Typo()) satisfies Check }), // expect: "'Typo'"
  Order.implement({
    Check: Effect.fn(function* ({ to }) {
      yield* Effect.void
      return to.Typo() // expect: "'Typo'"
    })
  })
]

const Check = Order.task("Check", ({ payload, to }) => {
  if (payload === "") return Effect.fail({ _tag: "Empty" as const })
  return Effect.succeed(isRich ? to.Paid(1) : to.Refused())
})
declare const order: Workflow.Workflow<typeof Order, never, never>
export const parts = [
  Order.wait("Check", { Approval: logged(({ to }) => to.Typo()) }), // expect: "'Typo'"
  Check.catchTags({ Empty: logged(({ to }) => to.Typo()) }), // expect: "'Typo'"
  Check.undo(logged(({ payload }) => payload.typo)), // expect: "'typo'"
  Testing.run(order, "", { stubs: { Check: logged(({ to }) => to.Typo()) } }) // expect: "'Typo'"
]

export const right = [
  Order.implement({ Check: same(Check) }),
  Order.implement({ Check: same(({ to }) => (isRich ? to.Paid(1) : to.Refused())) }),
  Order.implement({ Check: logged(({ to }) => (isRich ? to.Paid(1) : to.Refused())) }),
  Order.handlers({ Check: logged(({ to }) => (isRich ? to.Paid(1) : to.Refused())) }),
  Order.implement(same({ Check: ({ payload, to }) => (payload === "" ? to.Refused() : to.Paid(1)) })),
  Order.implement({
    Check: Order.split("Check", { size: same(({ payload }) => payload.length) }).join(
      Join.all,
      logged(({ results, to }) => (results.size > 1 ? to.Refused() : to.Paid(1)))
    )
  })
]
