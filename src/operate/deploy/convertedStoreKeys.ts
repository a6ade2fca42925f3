/** A migration does not declare which keys its `store` function converts, so the deploy check asks it with samples. */
import { Array, Record, Result } from "effect"
import type { Graph } from "../../core/graph/Graph.ts"
import { schemaOf } from "../../core/graph/Store.ts"
import type { Entries } from "../../durable/journal/runEntries.ts"
import type { Migrations } from "../../durable/versions/Migrations.ts"
import { omittedDetails, type Published } from "./publishedDefinitions.ts"
import { samplesOf } from "./ruledSamples.ts"

const storeCount = 20

/** Returns stores of the published definition, in which each key has a value if its schema has any samples. */
export const sampleStores = (published: Published): ReadonlyArray<Entries> => {
  const samples = Record.map(published.graph.cells, (declaration, key) =>
    samplesOf(schemaOf(declaration), omittedDetails(published, "store", key).rules)
  )
  const sampled = Record.filter(samples, Array.isReadonlyArrayNonEmpty)
  return Array.makeBy(storeCount, (n) => Record.map(sampled, (texts) => texts[n % texts.length]!))
}

/**
 * Returns the keys that the functions read or return, and one of the `stores`, if possible one that they can convert. If
 * they always fail without using an old key, all keys count, so that the failure is reported.
 */
export const findConvertedKeys = (
  migrations: Migrations,
  { cells, version }: Graph,
  stores: ReadonlyArray<Entries>
): { readonly keys: ReadonlySet<string>; readonly store: Entries } => {
  const keys = new Set<string>()
  const convertible = stores.filter((store) =>
    Result.isSuccess(Result.try(() => migrations.migrateStore({ version, cells: store }, (key) => void keys.add(key))))
  )
  const oldKeys = Object.keys(cells)
  const isUntested = stores.length > 0 && convertible.length === 0 && !oldKeys.some((key) => keys.has(key))
  return { keys: isUntested ? new Set([...keys, ...oldKeys]) : keys, store: convertible[0] ?? stores[0] ?? {} }
}
