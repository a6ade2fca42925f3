// Rejects an annotation of a workflow that omits an error of its handlers.
import { Effect } from "effect"
import { Workflow } from "sluice"
import { Down, Pay, Sale, Wrap } from "../right/library.ts"

type Flow<E> = Workflow.Workflow<typeof Sale, E, never>
const failWith = <E>(error: E) => Sale.task("Pay", ({ to }) => Effect.as(Effect.fail(error), to.Wrap("lamp")))

const safe: Flow<never> = Sale.implement({ Pay: failWith(new Down()), Wrap }) // expect: "'Down' is not assignable to type 'never'"
const timely: Flow<never> = Sale.implement({ Pay: Pay.timeout(1), Wrap }) // expect: "StateTimeout"
const literal: Flow<"late"> = Sale.implement({ Pay: failWith<"late" | "gone">("gone"), Wrap }) // expect: '"gone"'
const text: Flow<never> = Sale.implement({ Pay: failWith("gone"), Wrap }) // expect: "'string'"
const narrowed: Flow<Error> = Sale.implement({ Pay: failWith<unknown>(1), Wrap }) // expect: "'unknown'"
// @ts-expect-error A generic error does not cover StateTimeout.
const generic = <E>(error: E): Flow<E> => Sale.implement({ Pay: failWith(error).timeout(1), Wrap })
const undeclared = <E extends Down>(sale: Flow<E>) => Workflow.layer(sale) // expect: "UndeclaredErrors<E"

class Late extends Error {
  override readonly name = "Late"
}
// @ts-expect-error The `name` of another error class is not a widened "Late".
const named: Flow<Late> = Sale.implement({ Pay: failWith(new DOMException()), Wrap })
