import { Predicate } from "effect"

/** Writes JSON with sorted keys. `sortsLists` says whether the items of lists are sorted, too. */
export const sortedJson = (json: unknown, sortsLists: boolean): string => {
  if (Array.isArray(json)) {
    const items = json.map((item) => sortedJson(item, sortsLists))
    return `[${sortsLists ? items.sort() : items}]`
  }
  if (!Predicate.isObject(json)) return JSON.stringify(json)
  const entries = Object.entries(json).map(([key, value]) => `${JSON.stringify(key)}:${sortedJson(value, sortsLists)}`)
  return `{${entries.sort()}}`
}
