/** Code for a missing migration, with a function for each part of a run that the present version cannot read. */
import type { Graph } from "../../core/graph/Graph.ts"
import type { Problem } from "./compareDefinition.ts"
import { writeKey } from "./schemaCode.ts"

/** Names in the code of a migration: its own, and those of the two definitions. */
export interface MigrationNames {
  readonly migration: string
  readonly from: string
  readonly to: string
}

/** Returns whether a migration can solve a problem. None converts exits, unfinished work, or the stored value of a branch. */
export const isMigratable = ({ kind, lacksCompensation }: Problem): boolean =>
  kind === "branch" ? lacksCompensation : kind !== "exit" && kind !== "unfinished"

/** Writes a migration for some problems. It compiles, and each of its functions throws until it is written. */
export const writeMigration = (
  before: Graph,
  now: Graph,
  names: MigrationNames,
  problems: ReadonlyArray<Problem>
): string => {
  const statesOf = ({ places }: Graph) => places.filter(({ kind }) => kind === "state").map(({ name }) => name)
  const named = (kind: Problem["kind"]) => problems.filter((problem) => problem.kind === kind).map(({ name }) => name)
  const states = [...named("state"), ...statesOf(before).filter((name) => !statesOf(now).includes(name))]
  // The function for a state also converts the payloads of the steps that led to this state.
  const steps = problems.filter(
    ({ kind, lacksCompensation, part = "" }) => kind === "step" && (lacksCompensation || !states.includes(part))
  )
  const branches = problems.filter(({ kind, lacksCompensation }) => kind === "branch" && lacksCompensation)
  const signals = named("signal").filter((name) => now.signals.some((signal) => signal.name === name))
  const sections = [
    ["states", states, "({ payload, to }) => to.State(newPayload)"],
    ["signals", signals, "({ payload }) => newPayload"],
    ["cells", named("cell"), "({ value }) => newValue"],
    ["undo", steps.map(({ name }) => name), "({ payload, target }) => effect"],
    ["undoBranches", branches.map(({ name }) => name), "({ branch, value }) => effect"]
  ] as const
  const cases = [
    ...named("input").map(() => `  input: ${unwritten("({ input }) => newInput")}`),
    ...sections.flatMap(([section, keys, form]) => {
      const lines = [...new Set(keys)].map((key) => `    ${writeKey(key)}: ${unwritten(form)}`)
      return lines.length === 0 ? [] : [`  ${section}: {\n${lines.join(",\n")}\n  }`]
    })
  ]
  const given = cases.length === 0 ? "" : `, {\n${cases.join(",\n")}\n}`
  return `export const ${names.migration} = Durable.migrate(${names.from}, ${names.to}${given})`
}

const unwritten = (form: string): string => `() => { throw new Error("Write ${form}") }`
