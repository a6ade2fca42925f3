/** The code of a workflow in this process, compiled for durable runs. */
import type { WorkflowParts } from "../../core/builder/Implementation.ts"
import { compile } from "../../core/engine/compile.ts"
import type { Machine } from "../../core/engine/model.ts"
import { withWork } from "../../core/graph/fromHandlers.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { type Codecs, codecsOf } from "../encoding/codecs.ts"
import { CompatibilityCheck } from "../versions/CompatibilityCheck.ts"
import { type ChildControlLookup, CompletedParts } from "../versions/completedParts.ts"
import type { AnyMigration } from "../versions/Migration.ts"
import { Migrations } from "../versions/Migrations.ts"

export interface WorkflowCode {
  /** The definition with the handlers of its states. */
  readonly graph: Graph
  readonly machine: Machine
  /** Whether a run may have steps to undo: the present code has compensations, or there are older versions. */
  readonly compensates: boolean
  readonly codecs: Codecs
  readonly migrations: Migrations
  readonly reader: CompatibilityCheck
  readonly parts: CompletedParts
}

export const compileCode = (
  { definition, shared, specs }: WorkflowParts,
  given: ReadonlyArray<AnyMigration>,
  endingOf: ChildControlLookup
): WorkflowCode => {
  const machine = compile(definition, specs, shared)
  const graph = withWork(definition, specs, shared)
  const codecs = codecsOf(definition)
  const migrations = new Migrations(definition, given, codecs, specs)
  return {
    graph,
    // An older version of the code may have had compensations. The journal has the steps to undo.
    machine: { ...machine, compensates: true },
    compensates: machine.compensates || given.length > 0,
    codecs,
    migrations,
    reader: new CompatibilityCheck(graph, codecs, migrations),
    parts: new CompletedParts(specs, codecs, migrations, endingOf)
  }
}
