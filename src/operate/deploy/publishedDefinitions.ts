/**
 * Published definitions, whose runs may be in progress, as a module beside the code. The module contains each schema in full, so
 * that a later change of the code changes no published definition.
 */
import { Record } from "effect"
import type { Graph, GraphWork } from "../../core/graph/Graph.ts"
import { schemaOf } from "../../core/graph/Store.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { type SchemaCode, writeObject, writeSchemas } from "./schemaCode.ts"

/** Definition whose runs may be in progress, with the steps and branches that they may have completed. */
export interface Published {
  readonly graph: Graph
  /** Targets of each state for which its transition has a compensation. */
  readonly undone: Undone
  /** Schemas of the branches that a journal stores, by state and branch. The schema of all items has an empty name. */
  readonly kept: Kept
}

export type Undone = Readonly<Record<string, ReadonlyArray<string>>>

export type Kept = Readonly<Record<string, Readonly<Record<string, PayloadSchema>>>>

/** Returns the definition of a workflow for publication. */
export const publishedOf = (graph: Graph): Published => ({
  graph,
  undone: byState(graph, ({ policies }) =>
    policies.flatMap((policy) => (policy.kind === "compensate" ? policy.targets : [])).toSorted()
  ),
  kept: byState(graph, ({ kept = {} }) => kept)
})

/** Reads data from the work of each state. States without such data are left out. */
const byState = <A extends object>({ places }: Graph, read: (work: GraphWork) => A): Readonly<Record<string, A>> =>
  Object.fromEntries(
    places.flatMap(({ name, work }) => {
      const known = work && read(work)
      return known === undefined || Object.keys(known).length === 0 ? [] : [[name, known]]
    })
  )

/** Returns the name of the class for a published definition. */
export const classNameOf = ({ name, version }: Pick<Graph, "name" | "version">): string =>
  `${name.replace(/^(?=\d)|[^\p{L}\p{N}_$]/gu, "_")}${version}`

/** Writes a module with definitions. In JavaScript, it has no types. */
export const writeDefinitions = (definitions: ReadonlyArray<Published>, isTyped: boolean): string => {
  const { constants, write } = writeSchemas(definitions.flatMap(schemasIn), isTyped)
  const undone = writeRecord(definitions, ({ undone }) => Record.map(undone, writeList))
  const kept = writeRecord(definitions, ({ kept }) =>
    Record.map(kept, (branches) => writeObject(Record.map(branches, write)))
  )
  const code = [
    ...constants,
    ...definitions.map(({ graph }) => writeClass(graph, write)),
    ...(undone === undefined ? [] : [`// Transitions that have a compensation.\nexport const undone = ${undone}`]),
    ...(kept === undefined ? [] : [`// Branches that the journal keeps.\nexport const kept = ${kept}`])
  ].join("\n\n")
  return `${introduction}\n\nimport { Schema } from "effect"\nimport { Workflow } from "sluice"\n\n${code}\n`
}

const introduction =
  "// Definitions whose runs may be in progress. `npx --no sluice publish` writes this file, and `npx --no sluice check --against` reads it."

const schemasIn = ({ graph: { cells, places, signals }, kept }: Published): ReadonlyArray<PayloadSchema> => [
  ...signals.map(({ payload }) => payload),
  ...Object.values(cells).map(schemaOf),
  ...places.map(({ payload }) => payload),
  ...Object.values(kept).flatMap((branches) => Object.values(branches))
]

const writeClass = (
  { cells, fallback, name, places, signals, start, version }: Graph,
  write: SchemaCode["write"]
): string =>
  [
    `export class ${classNameOf({ name, version })} extends Workflow.define(${JSON.stringify(name)}, { version: ${version} })`,
    ...signals.map(({ name, payload }) => `  .signal(${JSON.stringify(name)}, ${write(payload)})`),
    ...(fallback.length === 0 ? [] : [`  .fallback(${writeList(fallback)})`]),
    ...(Record.isEmptyRecord(cells)
      ? []
      : [`  .store(${writeObject(Record.map(cells, (cell) => write(schemaOf(cell))))})`]),
    ...places.map(({ kind, name, payload, rollback, targets }) => {
      const options = kind === "state" ? `, ${writeList(targets)}` : rollback ? ", { rollback: true }" : ""
      return `  .${kind}(${JSON.stringify(name)}, ${write(payload)}${options})`
    }),
    `  .start(${JSON.stringify(start)}) {}`
  ].join("\n")

/** Writes one kind of data of all definitions, by their classes; `undefined` if no definition has such data. */
const writeRecord = (
  definitions: ReadonlyArray<Published>,
  read: (definition: Published) => Readonly<Record<string, string>>
): string | undefined => {
  const lines = definitions.flatMap((definition) => {
    const known = read(definition)
    return Record.isEmptyRecord(known) ? [] : [`  ${classNameOf(definition.graph)}: ${writeObject(known)}`]
  })
  return lines.length === 0 ? undefined : `{\n${lines.join(",\n")}\n}`
}

const writeList = (names: ReadonlyArray<string>): string => `[${names.map((name) => JSON.stringify(name)).join(", ")}]`
