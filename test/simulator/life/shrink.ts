/**
 * Shrinks a failing scenario by deleting properties for as long as it still fails. The remaining features are used to
 * group similar failures.
 */
import { allSteps, type Life } from "./Life.ts"

/** Properties that shrinking never deletes, because their object would be meaningless without them. */
const required = new Set(["id", "steps", "act", "step", "of", "noJournal"])

/** Properties that only say where or when something happens, and so do not count as features. */
const positionProperties = new Set([
  ...["id", "step", "of", "order", "part"],
  ...["on", "nth", "after", "times", "down"]
])

type Cut = (value: object) => ReadonlyArray<object>

const without = (value: object, names: ReadonlyArray<string>): object =>
  Array.isArray(value)
    ? value.filter((_, index) => !names.includes(String(index)))
    : Object.fromEntries(Object.entries(value).filter(([name]) => !names.includes(name)))

const optional = (value: object, areObjects: boolean): ReadonlyArray<string> =>
  Object.entries(value).flatMap(([name, inner]) =>
    !required.has(name) && (typeof inner === "object") === areObjects ? name : []
  )

/** Ways to shrink one object or array. The biggest cuts come first, because smaller scenarios run faster. */
const cuts: ReadonlyArray<Cut> = [
  (value) => ("database" in value ? [without(value, ["database"])] : []),
  (value) => optional(value, true).map((name) => without(value, [name])),
  (value) => (optional(value, false).length > 1 ? [without(value, optional(value, false))] : []),
  (value) => optional(value, false).map((name) => without(value, [name]))
]

/** Returns every value that results from applying `cut` once, at any depth. */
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

const isProgram = ({ steps }: Life): boolean =>
  steps.length > 0 && allSteps(steps).every(({ child }) => child?.steps.length !== 0)

export const shrink = async (failing: Life, fails: (life: Life) => Promise<boolean>): Promise<Life> => {
  let life = failing
  for (const cut of cuts)
    for (let index = 0; index < smaller(life, cut).length;) {
      // Cuts only delete optional properties and array elements, so the result is still a `Life`.
      const candidate = smaller(life, cut)[index] as Life
      if (isProgram(candidate) && (await fails(candidate))) life = candidate
      else index++
    }
  return life === failing ? life : shrink(life, fails)
}

/** Returns a scenario's features, in the format that `--without` accepts. */
export const featuresOf = (value: object): ReadonlyArray<string> => {
  const all = Object.entries(value).flatMap(([name, inner]): ReadonlyArray<string> => {
    if (positionProperties.has(name)) return []
    if (Array.isArray(inner))
      return [
        ...((name === "faults" || name === "bursts") && inner.length > 0 ? [name] : []),
        ...inner.flatMap(featuresOf)
      ]
    if (typeof inner === "object") return [name, ...featuresOf(inner)]
    return [typeof inner === "string" && name !== "back" ? `${name}=${inner}` : name]
  })
  return [...new Set(all)].sort()
}
