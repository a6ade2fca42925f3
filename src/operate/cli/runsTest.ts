/**
 * `sluice runs test FILE ID` prints a unit test that reproduces a run's failure, using the smallest payload that still
 * fails.
 */
import { Console, Effect, Option, Result, Schema } from "effect"
import { Argument, Command, Flag } from "effect/cli"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { hasRedacted } from "../../durable/encoding/redaction.ts"
import { shrinkFailure } from "../deploy/shrinkPayload.ts"
import { journalFlags, locateRun, workflowFlag } from "./journal.ts"
import { moduleArguments } from "./loadModule.ts"
import { loadExports } from "./moduleExports.ts"
import { findDeployedWorkflows } from "./servedWorkflows.ts"
import { cliErrors, mapToUserError, withUserErrors } from "./userErrors.ts"

export const testRun = Command.make(
  "test",
  {
    ...moduleArguments,
    id: Argument.String("id").pipe(Argument.withDescription("Id of a failed run")),
    location: journalFlags,
    workflow: workflowFlag,
    withTexts: Flag.Boolean("with-texts").pipe(
      Flag.withDescription(
        "Includes the run's real strings where the failure depends on them. They may contain personal data"
      ),
      Flag.withDefault(false)
    )
  },
  Effect.fnUntraced(function* ({ id, location, withTexts, workflow, ...source }) {
    const moduleExports = yield* loadExports(source)
    const journal = yield* location.open
    const { run } = yield* locateRun(journal, location, id, workflow)
    const deployed = (yield* findDeployedWorkflows(moduleExports)).find(({ graph }) => graph.name === run.workflow)
    if (deployed?.specs === undefined) return yield* cliErrors.workflowMissing(moduleExports.file, run.workflow)
    const { graph } = deployed
    if ([run.visit.place, graph.start].some((name) => hasRedactedPayload(graph, name)))
      return yield* cliErrors.payloadHidden(id)
    const result = yield* mapToUserError(shrinkFailure(journal, { ...deployed, specs: deployed.specs }, run))
    if (Result.isFailure(result))
      return yield* (result.failure === "notCalled" ? cliErrors.handlerMayHaveSideEffects : cliErrors.failsInEffect)(
        id,
        run.visit.place
      )
    const { input, mayLeakRunData, payload, state, realStringPaths } = result.success
    if (realStringPaths.length > 0 && !withTexts) return yield* cliErrors.needsPersonalData(id, realStringPaths)
    const error =
      mayLeakRunData && !withTexts
        ? (/^\w*Error\b/.exec(result.success.error)?.[0] ?? "an error")
        : result.success.error
    const name = moduleExports.found.find((exported) => exported.graph === graph)!.name
    const options = Option.match(input, {
      onNone: () => "",
      onSome: (input) => `, { input: ${JSON.stringify(input)} }`
    })
    yield* Console.log(
      [
        `// Run ${escapeControlChars(id)} failed in state ${escapeControlChars(state)}: ${escapeControlChars(error)}`,
        realStringPaths.length === 0
          ? "// Its payload has only what the failure needs."
          : `// These strings come from the real run and may contain personal data: ${escapeControlChars(realStringPaths.join(", "))}`,
        `it.effect(${JSON.stringify(`${state}, as in ${id}`)}, () =>`,
        `  ${name}.step(${JSON.stringify(state)}, ${JSON.stringify(payload)}${options}))`
      ].join("\n")
    )
  }, withUserErrors)
).pipe(
  Command.withDescription(
    "Writes a test for the state in which a run has failed, with the smallest payload that fails"
  ),
  Command.withExamples([{ command: "sluice runs test src/orders.ts o-17 --db orders.db" }])
)

const hasRedactedPayload = ({ places }: Graph, name: string): boolean => {
  const payload = places.find((place) => place.name === name)?.payload
  return payload !== undefined && Schema.isSchema(payload) && hasRedacted(payload)
}
