/** Makes a failing life as small as it can be. What remains is its signature. */
import { allSteps, type Life } from "./Life.ts"

/** Properties without which an object means nothing. */
const required = new Set(["id", "steps", "act", "step", "of", "forward", "durable"])

/** Properties that say where and when, and not what. */
const places = new Set([...["id", "step", "of", "order", "part"], ...["on", "nth", "after", "times", "down"]])

type Cut = (value: object) => ReadonlyArray<object>

const without = (value: object, names: ReadonlyArray<string>): object =>
  Array.isArray(value)
    ? value.filter((_, index) => !names.includes(String(index)))
    : Object.fromEntries(Object.entries(value).filter(([name]) => !names.includes(name)))

const optional = (value: object, areObjects: boolean): ReadonlyArray<string> =>
  Object.entries(value).flatMap(([name, inner]) =>
    !required.has(name) && (typeof inner === "object") === areObjects ? name : []
  )

/** Ways to make one object or list smaller. The large cuts come first, because a small life is played faster. */
const cuts: ReadonlyArray<Cut> = [
  (value) => ("database" in value ? [without(value, ["database"])] : []),
  (value) => optional(value, true).map((name) => without(value, [name])),
  (value) => (optional(value, false).length > 1 ? [without(value, optional(value, false))] : []),
  (value) => optional(value, false).map((name) => without(value, [name]))
]

/** Returns all results of a cut at any depth. */
const smaller = (value: object, cut: Cut): ReadonlyArray<object> => [
  ...cut(value),
  ...Object.entries(value).flatMap(([name, inner]) =>
    typeof inner === "object"
      ? smaller(inner, cut).map((less) =>
          Array.isArray(value) ? value.with(Number(name), less) : { ...value, [name]: less }
        )
      : []
  )
]

const isProgram = ({ forward, steps }: Life, leftOut: ReadonlyArray<string>): boolean =>
  steps.length > 0 &&
  allSteps(steps).every(
    ({ child, kind, name }) =>
      child?.steps.length !== 0 && (kind !== "forEach" || name || !(forward || leftOut.includes("unnamed")))
  )

export const shrink = async (
  failing: Life,
  fails: (life: Life) => Promise<boolean>,
  leftOut: ReadonlyArray<string> = []
): Promise<Life> => {
  let life = failing
  for (const cut of cuts)
    for (let index = 0; index < smaller(life, cut).length; ) {
      // Only optional properties and elements of lists are deleted.
      const candidate = smaller(life, cut)[index] as Life
      if (isProgram(candidate, leftOut) && (await fails(candidate))) life = candidate
      else index++
    }
  return life === failing ? life : shrink(life, fails, leftOut)
}

/** Returns the features of a life, in the form that `--without` takes. */
export const featuresOf = (value: object): ReadonlyArray<string> => {
  const all = Object.entries(value).flatMap(([name, inner]): ReadonlyArray<string> => {
    if (places.has(name)) return []
    if (Array.isArray(inner))
      return [...(name === "faults" && inner.length > 0 ? [name] : []), ...inner.flatMap(featuresOf)]
    if (typeof inner === "object") return [name, ...featuresOf(inner)]
    return [typeof inner === "string" && name !== "back" ? `${name}=${inner}` : name]
  })
  return [...new Set(all)].sort()
}
