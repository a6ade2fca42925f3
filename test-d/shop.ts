/**
 * The workflows, errors and services that the type tests share. If you are new to these tests, read this comment and
 * then `definition.test-d.ts` and `handlers.test-d.ts`.
 *
 * The tests are compiled by `tsd` (`npm run test:types`) and never executed, so `declare const x: T` and `{} as T` are
 * enough to get a value of any type. They use four techniques:
 *
 * `expectError(code)` passes only if the code does not compile. Any mistake satisfies it, so keep the code close to a
 * version that does compile. The wording of the errors is tested separately, in `test/types/cases`.
 *
 * `expectType<T>(value)` passes only if the value has exactly the type `T`.
 *
 * `expectType<true>({} as IsEqual<A, B>)` compares two types when there is no value at hand.
 *
 * A statement without an assertion checks that correct code compiles.
 */
import { Context, Data, type Effect, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"

export class Order extends Schema.Class<Order>("Order")({ id: Schema.String, total: Schema.Finite }) {}
export class Stock extends Schema.Class<Stock>("Stock")({ shelf: Schema.String }) {}

export class OutOfStock extends Data.TaggedError("OutOfStock")<{ readonly shelf: string }> {}
export class Busy extends Data.TaggedError("Busy") {}

export class Shelves extends Context.Service<Shelves, { find(id: string): Effect.Effect<Stock, OutOfStock | Busy> }>()(
  "Shelves"
) {}

export class Shop extends Workflow.define("Shop")
  .store({ seen: Schema.Number, notes: Schema.Array(Schema.String) }, { seen: 0 })
  .state("Check", Order, ["Pack", "Rejected"])
  .state("Pack", Stock, ["Shipped", "Rejected", "Check"])
  .exit("Shipped", Schema.Void)
  .exit("Rejected", Schema.String)
  .start("Check", "Pack") {}

export class Other extends Workflow.define("Other")
  .state("Check", Order, ["Rejected"])
  .exit("Rejected", Schema.String)
  .start("Check") {}

export class Declined extends Schema.TaggedError<Declined>()("Declined", { reason: Schema.String }) {}

/** The child workflow that `Sale` calls. */
export class Billing extends Workflow.define("Billing")
  .failure(Declined)
  .state("Bill", Schema.Struct({ sum: Schema.Finite }), ["Paid", "Refused"])
  .exit("Paid", Schema.Struct({ receipt: Schema.String }))
  .exit("Refused", Schema.Void)
  .start("Bill") {}

/** A workflow with signals, and with an exit that rolls back its completed steps. */
export class Sale extends Workflow.define("Sale")
  .store({ seen: Schema.Number }, { seen: 0 })
  .failure(Schema.Union([Declined, CompensationFailed]))
  .signal("Approve", Schema.Struct({ by: Schema.String }))
  .signal("Withdraw", Schema.Void)
  .state("Reserve", Order, ["Review", "Gone"])
  .state("Review", Stock, ["Ask", "Gone"])
  .state("Ask", Schema.String, ["Pay", "Ask", "Gone"])
  .state("Pay", Schema.Finite, ["Sold", "Cool"])
  .state("Cool", Schema.Void, ["Gone"])
  .exit("Sold", Schema.String)
  .exit("Gone", Schema.Void, { rollback: true })
  .start("Reserve") {}

/** A workflow with fallback targets: its states may go to `Salvage` or `Broken` without listing them. */
export class Import extends Workflow.define("Import")
  .failure(Declined)
  .fallback(["Salvage", "Broken"])
  .state("Fetch", Schema.String, ["Parse"])
  .state("Parse", Schema.Finite, ["Imported"])
  .state("Salvage", Schema.String, ["Imported"])
  .exit("Imported", Schema.Void)
  .exit("Broken", Schema.String)
  .start("Fetch") {}
