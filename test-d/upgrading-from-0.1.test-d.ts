/**
 * Checks code from earlier releases that stopped compiling when `Awaitable` and `abortSignal` were added. Each case
 * also checks the fix that docs/upgrading-from-0.1.md recommends.
 */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import type { Cells, Store } from "sluice/types"
import { expectAssignable, expectNotAssignable } from "tsd"

class Shop extends Workflow.define("Shop")
  .store({ total: Schema.Int }, { total: 0 })
  .state("Sum", Schema.Array(Schema.Int), ["Done"])
  .exit("Done")
  .start("Sum") {}

type Context = Workflow.BranchContext<typeof Shop, "Sum">
declare const context: Context
const { payload: lines, store } = context

// A plain Effect is not assignable to a store operation, so an array, variable or `reduce` that mixes them needs a type
// annotation.
const operation = store.set("total", 1)
expectNotAssignable<typeof operation>(Effect.log("many lines"))
const steps: Array<Effect.Effect<void>> = [store.set("total", 1)]
steps.push(Effect.log("many lines"))
const add = (total: Effect.Effect<number>, line: number) => Effect.map(total, (sum) => sum + line)
let total: Effect.Effect<number> = store.get("total")
for (const line of lines) total = add(total, line)
lines.reduce<Effect.Effect<number>>(add, store.get("total"))

// A store that is wrapped with plain Effects no longer fits the context, so the context's `store` must be retyped as
// `Store`.
const logged: Store<Cells<typeof Shop>> = {
  ...store,
  set: (key, value) => Effect.tap(store.set(key, value), Effect.log(key))
}
type ContextWithPlainStore = Omit<Context, "store"> & { store: Store<Cells<typeof Shop>> }
expectNotAssignable<Context>({ ...context, store: logged })
expectAssignable<ContextWithPlainStore>({ ...context, store: logged })
expectAssignable<ContextWithPlainStore>(context)

// A context that is built by hand must include `abortSignal`.
declare const byHand: Omit<Context, "abortSignal">
expectNotAssignable<Context>(byHand)
expectAssignable<Context>({ ...byHand, abortSignal: new AbortController().signal })
