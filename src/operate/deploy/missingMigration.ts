/**
 * Generates the skeleton of a missing migration for the deploy report, with a stub for each kind of stored data that
 * the new version cannot read.
 */
import type { Graph } from "../../core/graph/Graph.ts"
import type { Problem } from "./compareDefinition.ts"
import { writeKey } from "./schemaCode.ts"

/** The identifiers to use in the generated code: the migration's constant, and the old and new definitions. */
export interface MigrationNames {
  readonly migration: string
  readonly from: string
  readonly to: string
}

/**
 * Whether a migration could fix the problem. Migrations cannot convert exit states, stored branch results, or records
 * of work that started but produced no result.
 */
export const isMigratable = ({ kind, lacksCompensation }: Problem): boolean =>
  kind === "branch" ? lacksCompensation : kind !== "exit" && kind !== "unfinished"

/** Returns source code for a migration that compiles, but whose functions throw until the user fills them in. */
export const writeMigration = (
  before: Graph,
  now: Graph,
  names: MigrationNames,
  problems: ReadonlyArray<Problem>
): string => {
  const statesOf = ({ places }: Graph) => places.filter(({ kind }) => kind === "state").map(({ name }) => name)
  const namesOfKind = (kind: Problem["kind"]) =>
    problems.filter((problem) => problem.kind === kind).map(({ name }) => name)
  const states = [...namesOfKind("state"), ...statesOf(before).filter((name) => !statesOf(now).includes(name))]
  // A completed step stores the payload that it passed to the next state. If the next state gets a migration function,
  // that function converts the step's payload too, so the step needs no stub.
  const steps = problems.filter(
    ({ kind, lacksCompensation, part = "" }) => kind === "step" && (lacksCompensation || !states.includes(part))
  )
  const branches = problems.filter(({ kind, lacksCompensation }) => kind === "branch" && lacksCompensation)
  const signals = namesOfKind("signal").filter((name) => now.signals.some((signal) => signal.name === name))
  const storeKeys = [...new Set(namesOfKind("cell"))].map((key) => `${writeKey(key)}: newValue`)
  const sections = [
    ["states", states, "({ payload, to }) => to.State(newPayload)"],
    ["signals", signals, "({ payload }) => newPayload"],
    ["undo", steps.map(({ name }) => name), "({ payload, target }) => effect"],
    ["undoBranches", branches.map(({ name }) => name), "({ branch, value }) => effect"]
  ] as const
  const cases = [
    ...namesOfKind("input").map(() => `  input: ${writeStub("({ input }) => newInput")}`),
    ...(storeKeys.length === 0 ? [] : [`  store: ${writeStub(`({ store }) => ({ ${storeKeys.join(", ")} })`)}`]),
    ...sections.flatMap(([section, keys, signature]) => {
      const lines = [...new Set(keys)].map((key) => `    ${writeKey(key)}: ${writeStub(signature)}`)
      return lines.length === 0 ? [] : [`  ${section}: {\n${lines.join(",\n")}\n  }`]
    })
  ]
  const casesArgument = cases.length === 0 ? "" : `, {\n${cases.join(",\n")}\n}`
  return `export const ${names.migration} = Durable.migrate(${names.from}, ${names.to}${casesArgument})`
}

const writeStub = (signature: string): string => `() => { throw new Error(${JSON.stringify(`Write ${signature}`)}) }`
