/**
 * Sample of the function `name` of a forEach: the fields that it has read of one item, and its result. A later function that names these
 * fields otherwise is another one, whatever has become of the item. The sample is a use of its visit, with the index of the item as value.
 */
import { Predicate, Result } from "effect"
import { isNamed } from "../../../core/engine/keys/itemNames.ts"
import type { ItemList, NamedItem } from "../../../core/engine/model.ts"
import { samplePrefix } from "../../../core/engine/storedNames.ts"
import { smallItem } from "../../encoding/keptItems.ts"
import { readData, type StoredData, writeData } from "../../encoding/withoutSchema.ts"

type NameOf = NonNullable<ItemList["nameOf"]>

type Sample = readonly [name: string, data: StoredData["data"]]

/** Returns the use for an item; `undefined` if it is no object, or if its name does not follow from what the journal can store. */
export const sampleUse = (nameOf: NameOf, { label: { index = 0, item }, named }: NamedItem): string | undefined => {
  if (!Predicate.isObjectKeyword(item)) return undefined
  const stored = writeData(Array.isArray(item) ? item : fieldsRead(nameOf, item, index), smallItem)
  const sample: Sample | undefined = stored && [named.name, stored.data]
  return sample && fits(nameOf, sample, index) ? samplePrefix + JSON.stringify(sample) : undefined
}

/** Returns the names of the samples among some uses that `nameOf` does not give any more. */
export const outdatedNames = (nameOf: NameOf, uses: ReadonlyArray<readonly [string, number]>): ReadonlyArray<string> =>
  uses.flatMap(([use, index]) => {
    if (!use.startsWith(samplePrefix)) return []
    const sample: Sample = JSON.parse(use.slice(samplePrefix.length))
    return fits(nameOf, sample, index) ? [] : [sample[0]]
  })

const fits = (nameOf: NameOf, [name, data]: Sample, index: number): boolean => {
  const now = Result.getOrUndefined(Result.try(() => nameOf(readData(data), index)))
  return now !== undefined && isNamed({ name }, now)
}

/** The other fields stay out of the journal: without `.journal`, no program expects them there. */
const fieldsRead = (nameOf: NameOf, item: object, index: number): object => {
  const fields = {}
  const get = (_: object, field: PropertyKey): unknown => {
    const value: unknown = Reflect.get(item, field)
    Reflect.set(fields, field, value)
    return value
  }
  Result.try(() => nameOf(new Proxy(item, { get }), index))
  return fields
}
