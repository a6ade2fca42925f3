/** Checks the context that each kind of handler receives, the store, and helper types such as `Workflow.Payload`. */
import { Effect, type Option, Schema } from "effect"
import { Join, type StoreKeyMissing, Workflow } from "sluice"
import type { Awaitable, BranchContext, CatchContext, Transition } from "sluice/types"
import { expectAssignable, expectError, expectNotAssignable, expectType } from "tsd"
import type { IsEqual } from "type-fest"
import { Busy, type Order, Shop, type Stock } from "./shop.js"

type Is<A, B> = IsEqual<A, B>

// A task's context has exactly these properties. Its `to` has one function per target, which takes that target's
// payload.
type Pack = Workflow.Context<typeof Shop, "Pack">
expectType<true>({} as Is<Pack["input"], Order>)
expectType<true>({} as Is<Pack["payload"], Stock>)
expectType<true>({} as Is<Pack["attempt"], number>)
expectType<true>({} as Is<Pack["run"]["id"], string>)
expectType<true>(
  {} as Is<keyof Pack, "abortSignal" | "input" | "state" | "payload" | "store" | "attempt" | "emit" | "run" | "to">
)
expectType<true>({} as Is<Pack["state"], "Pack">)
expectType<true>({} as Is<keyof Pack["to"], "Shipped" | "Rejected" | "Check">)
expectType<true>({} as Is<Parameters<Pack["to"]["Check"]>, [payload: Order]>)
expectType<true>({} as Is<Parameters<Pack["to"]["Rejected"]>, [payload: string]>)
expectType<true>({} as Is<Parameters<Pack["to"]["Shipped"]>, []>)
expectType<true>({} as Is<ReturnType<Pack["to"]["Check"]>, Transition<typeof Shop, "Check">>)

// Rejects a target that the state does not declare, a property of another kind of context, and an assignment.
declare const pack: Pack
expectError(pack.to.Pack)
expectError(pack.results)
expectError(pack.error)
expectError(() => {
  pack.attempt = 2
})

// A handler can spread `run` into log fields or a query string. A type-only key must therefore stay a symbol, because
// string index signatures would check its value.
class Invoice extends Workflow.durable("Invoice", { timeout: "1 day" })
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Send") {}
declare const durableRun: Workflow.Context<typeof Invoice, "Send">["run"]
expectAssignable<Record<string, string | number>>({ ...pack.run })
expectAssignable<Record<string, string>>({ ...durableRun })
expectType<Array<string>>(Object.values({ ...durableRun }))

// A branch has no `to`, because it cannot choose a transition. A join also receives `results`, and a catch `error`.
type Branch = BranchContext<typeof Shop, "Check">
expectType<true>(
  {} as Is<keyof Branch, "abortSignal" | "input" | "state" | "payload" | "store" | "attempt" | "emit" | "run">
)
Shop.split("Check", {
  one: (context) => {
    expectType<true>({} as Is<typeof context, Branch>)
    return 1
  }
}).join(Join.all, (context) => {
  expectType<true>({} as Is<typeof context.results, { readonly one: number }>)
  expectType<true>({} as Is<keyof typeof context.to, "Pack" | "Rejected">)
  return context.to.Rejected("")
})
Shop.task("Check", () => Effect.fail(new Busy())).catch((context) => {
  expectType<true>({} as Is<typeof context, CatchContext<typeof Shop, "Check", Busy>>)
  return context.to.Rejected("")
})

// The helper types extract the input, payloads and outcome from a definition. An exit has no context.
expectType<true>({} as Is<Workflow.Input<typeof Shop>, Order>)
expectType<true>({} as Is<Workflow.Payload<typeof Shop, "Pack">, Stock>)
expectType<true>({} as Is<Workflow.Payload<typeof Shop, "Shipped">, void>)
expectType<true>(
  {} as Is<
    Workflow.Outcome<typeof Shop>,
    { readonly _tag: "Shipped"; readonly payload: void } | { readonly _tag: "Rejected"; readonly payload: string }
  >
)
expectError({} as Workflow.Context<typeof Shop, "Shipped">)

// A transition belongs to its definition. Neither a matching one from another definition nor an object literal can
// replace it.
class Twin extends Workflow.define("Twin")
  .state("Check", Schema.Void, ["Rejected"])
  .exit("Rejected", Schema.String)
  .start("Check") {}
declare const shopTransition: Transition<typeof Shop, "Rejected">
declare const twinTransition: Transition<typeof Twin, "Rejected">
expectError<Transition<typeof Twin, "Rejected">>(shopTransition)
expectError<Transition<typeof Shop, "Rejected">>(twinTransition)
expectError<Transition<typeof Shop, "Rejected">>({ _tag: "Rejected", payload: "" })

// Unusual payload types, such as `any`, `never` or a function, reach the input, the payload and `to` unchanged.
class UnusualPayloads extends Workflow.define("Sorts")
  .state("Any", Schema.Any, ["Unknown"])
  .state("Unknown", Schema.Unknown, ["Never", "Void"])
  .state("Void", Schema.Void, ["Optional", "Undefined", "Decoded", "Function"])
  .exit("Never", Schema.Never)
  .exit("Optional", Schema.Struct({ note: Schema.optionalKey(Schema.String) }))
  .exit("Undefined", Schema.Undefined)
  .exit("Decoded", Schema.NumberFromString)
  .exit("Function", Workflow.type<(n: number) => string>())
  .start("Any") {}
expectType<true>({} as Is<Workflow.Input<typeof UnusualPayloads>, any>)
expectType<true>({} as Is<Workflow.Payload<typeof UnusualPayloads, "Unknown">, unknown>)
expectType<true>({} as Is<Workflow.Payload<typeof UnusualPayloads, "Never">, never>)
declare const unknown: Workflow.Context<typeof UnusualPayloads, "Unknown">["to"]
unknown.Void()
expectError(unknown.Never())
expectError(unknown.Never(undefined))
declare const toFromVoid: Workflow.Context<typeof UnusualPayloads, "Void">["to"]
toFromVoid.Optional({})
toFromVoid.Optional({ note: "" })
toFromVoid.Undefined(undefined)
toFromVoid.Decoded(1)
toFromVoid.Function((n) => n.toFixed())
expectError(toFromVoid.Optional())
expectError(toFromVoid.Optional({ note: undefined }))
expectError(toFromVoid.Undefined(null))
expectError(toFromVoid.Decoded("1"))
expectError(toFromVoid.Function((s: string) => s))

// Store operations are typed by their key. Updating a key that has no initial value can fail with `StoreKeyMissing`.
declare const store: Pack["store"]
expectType<true>({} as Is<typeof store.keys, Awaitable<ReadonlyArray<"seen" | "notes">>>)
expectType<Awaitable<Option.Option<number>>>(store.getOption("seen"))
expectType<Awaitable<number>>(store.update("seen", (seen) => seen + 1))
expectType<Awaitable<ReadonlyArray<string>, StoreKeyMissing>>(store.update("notes", (notes) => [...notes, ""]))
expectType<Awaitable<string>>(store.modify("seen", (seen) => [`${seen}`, seen]))
expectType<Awaitable<boolean>>(store.has("notes"))
expectType<Awaitable<void>>(store.set("notes", []))
expectType<Awaitable<void>>(store.append("notes"))
expectType<Awaitable<void>>(store.remove("notes"))

// A branch gets no result from `update`, and cannot use `modify`. A helper for branches also accepts a state's store.
declare const branchStore: Branch["store"]
expectType<Awaitable<void>>(branchStore.update("seen", (seen) => seen + 1))
expectError(branchStore.modify("seen", (seen) => [seen, seen]))
expectAssignable<Branch["store"]>(store)
expectNotAssignable<Pack["store"]>(branchStore)

// Rejects an unknown key, a value of the wrong type, and `append` on a key that does not hold an array.
expectError(store.getOption("typo"))
expectError(store.set("notes", "one"))
expectError(store.update("seen", (seen) => `${seen}`))
expectError(store.modify("seen", (seen) => [seen, `${seen}`]))
expectError(store.append("seen", 1))
expectError(store.append("notes", 1))
expectError(store.remove("typo"))
expectError(store.has("typo"))
