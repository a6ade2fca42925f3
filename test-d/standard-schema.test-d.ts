/**
 * Checks that code with Zod schemas and async functions compiles without copying arrays or passing placeholder
 * payloads.
 */
import { Join, Rejected, Workflow } from "sluice"
import type { Runs } from "sluice/promise"
import type { AnyDefinition, SentSignal } from "sluice/types"
import { expectAssignable, expectError, expectType } from "tsd"
import { z } from "zod"

const Prices = z.array(z.int())
const Report = z.object({ at: z.date(), paid: z.array(z.object({ index: z.int(), value: z.int() })).optional() })

class Batch extends Workflow.define("Batch")
  .signal("Stop")
  .signal("Note", z.string())
  .event("Priced", Prices)
  .store({ prices: Prices, last: Prices }, { prices: [] })
  .state("Price", z.json(), ["Priced", "Reported", "Price"])
  .exit("Priced", Prices)
  .exit("Reported", Report)
  .failure(Rejected)
  .start("Price") {}

declare const rows: () => AsyncIterable<string>
const each = Batch.forEach("Price", rows, ({ item }) => item.length)

// The results of a join are readonly, but are accepted where a Zod schema describes a mutable array.
each.join(Join.all, async ({ emit, results, store, to }) => {
  await store.set("prices", results)
  await store.set("last", results)
  emit.Priced(results)
  to.Price({ results })
  to.Priced.after("1 day", results)
  expectType<Array<number>>(await store.get("prices"))
  expectError(to.Priced(results.map(String)))
  expectError(store.set("prices", results.map(String)))
  return to.Priced(results)
})
const settled = each.join(Join.allSettled, ({ results, to }) => {
  expectError(to.Reported({ at: new Date(), paid: results.interrupted }))
  expectError(to.Reported({ at: "", paid: results.successes }))
  return to.Reported({ at: new Date(), paid: results.successes })
})

// An `AsyncIterable` of items can throw, so the handler can fail with `Rejected`.
settled.catchTag("Rejected", ({ error, to }) => {
  expectType<Rejected>(error)
  return to.Priced([])
})

// Sending a signal requires a payload only if the signal declares one.
declare const batches: Runs<typeof Batch>
expectType<Promise<void>>(batches.signal("b-1", { signal: "Stop" }))
batches.signal("b-1", { signal: "Stop", payload: undefined, id: "once" })
expectError(batches.signal("b-1", { signal: "Stop", payload: "now" }))
expectError(batches.signal("b-1", { signal: "Note" }))

// A `SentSignal` always has a `payload` property, so generic code can copy and store it.
const withId = <D extends AnyDefinition>(sent: SentSignal<D>): SentSignal<D> => ({ ...sent, id: "once" })
const forward = <D extends AnyDefinition>(runs: Runs<D>, sent: SentSignal<D>) =>
  runs.signal("b-1", { ...sent, id: "once" })
declare const sent: SentSignal<typeof Batch>
expectAssignable<{ readonly payload: unknown }>(withId<typeof Batch>(sent))
forward(batches, sent)
