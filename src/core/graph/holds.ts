/** Validates the `hold` option of `implement`, and works out where each hold ends. */
import { Predicate } from "effect"
import { type OptionNames, unknownOptionProblems } from "../base/unknownOptions.ts"
import type { Graph } from "./Graph.ts"
import type { HoldEnds } from "./HandlerSpec.ts"

type Holds = Readonly<Record<string, { readonly until: ReadonlyArray<string> } | undefined>>

const holdNames: OptionNames<Holds[string] & object> = { until: true }

export const durableHoldProblem = "a resource cannot outlive a step of a durable run: remove `hold`"

export const holdProblems = ({ durable, places }: Graph, holds: unknown = {}): ReadonlyArray<string> => {
  if (!Predicate.isObject(holds)) return ["`hold` must be an object, such as { State: { until: [] } }"]
  const entries = Object.entries(holds).filter(([, hold]) => hold !== undefined)
  if (durable && entries.length > 0) return [durableHoldProblem]
  return entries.flatMap(([holder, hold]) => {
    if (!Predicate.hasProperty(hold, "until") || !Array.isArray(hold.until))
      return `the hold of '${holder}' must list the states that end it: write { until: [...] }`
    const unknownOptions = unknownOptionProblems(hold, holdNames, `the hold of '${holder}'`)
    if (unknownOptions.length > 0) return unknownOptions
    return [holder, ...hold.until].flatMap((name: unknown) => {
      const place = places.find((place) => place.name === name)
      if (place === undefined) return `\`hold\` names '${String(name)}', which is not a state`
      return place.kind === "exit"
        ? `\`hold\` names the exit '${place.name}', but every exit ends a hold: remove it`
        : []
    })
  })
}

/** Returns `undefined` if no state holds anything. */
export const resolveHolds = ({ places }: Graph, holds: Holds = {}): HoldEnds | undefined => {
  const ends = new Map<string, ReadonlySet<string>>()
  const exits = places.filter(({ kind, rollback }) => kind === "exit" && !rollback).map(({ name }) => name)
  for (const [holder, hold] of Object.entries(holds))
    if (hold !== undefined) ends.set(holder, new Set([holder, ...hold.until, ...exits]))
  return ends.size === 0 ? undefined : ends
}
