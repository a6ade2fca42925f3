/**
 * `sluice runs test`: writes a test for the state in which a run has failed.
 */
import { Console, Effect, Option, Result, Schema } from "effect"
import { Argument, Command, Flag } from "effect/cli"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { hasRedacted } from "../../durable/encoding/redaction.ts"
import { smallestFailure } from "../deploy/shrinkPayload.ts"
import { locate, place, workflow } from "./journal.ts"
import { source } from "./loadModule.ts"
import { findIn } from "./moduleExports.ts"
import { servedBy } from "./servedWorkflows.ts"
import { refusal, refusing, userErrors } from "./userErrors.ts"

/** `sluice runs test FILE ID` */
export const testRun = Command.make(
  "test",
  {
    ...source,
    id: Argument.String("id").pipe(Argument.withDescription("Id of a failed run")),
    place,
    workflow,
    withTexts: Flag.Boolean("with-texts").pipe(
      Flag.withDescription("Writes texts of the run that the failure needs. They may be personal data"),
      Flag.withDefault(false)
    )
  },
  Effect.fnUntraced(function* ({ id, place, withTexts, workflow, ...source }) {
    const exports = yield* findIn(source)
    const journal = yield* place.open
    const { run } = yield* locate(journal, place, id, workflow)
    const served = (yield* servedBy(exports)).find(({ graph }) => graph.name === run.workflow)
    if (served?.specs === undefined) return yield* refusal.workflowMissing(exports.file, run.workflow)
    const { graph } = served
    if ([run.visit.place, graph.start].some((name) => isHidden(graph, name))) return yield* refusal.payloadHidden(id)
    const found = yield* refusing(smallestFailure(journal, { ...served, specs: served.specs }, run))
    if (Result.isFailure(found))
      return yield* (found.failure === "notCalled" ? refusal.notCalled : refusal.failsInEffect)(id, run.visit.place)
    const { input, mayQuote, payload, state, texts } = found.success
    if (texts.length > 0 && !withTexts) return yield* refusal.needsTexts(id, texts)
    const error =
      mayQuote && !withTexts ? (/^\w*Error\b/.exec(found.success.error)?.[0] ?? "an error") : found.success.error
    const name = exports.found.find((one) => one.graph === graph)!.name
    const options = Option.match(input, {
      onNone: () => "",
      onSome: (input) => `, { input: ${JSON.stringify(input)} }`
    })
    yield* Console.log(
      [
        `// Run ${escapeControlChars(id)} failed in state ${escapeControlChars(state)}: ${escapeControlChars(error)}`,
        texts.length === 0
          ? "// Its payload has only what the failure needs."
          : `// It has texts of the run, which may be personal data: ${escapeControlChars(texts.join(", "))}`,
        `it.effect(${JSON.stringify(`${state}, as in ${id}`)}, () =>`,
        `  ${name}.step(${JSON.stringify(state)}, ${JSON.stringify(payload)}${options}))`
      ].join("\n")
    )
  }, userErrors)
).pipe(
  Command.withDescription(
    "Writes a test for the state in which a run has failed, with the smallest payload that fails"
  ),
  Command.withExamples([{ command: "sluice runs test src/orders.ts o-17 --db orders.db" }])
)

const isHidden = ({ places }: Graph, name: string): boolean => {
  const payload = places.find((place) => place.name === name)?.payload
  return payload !== undefined && Schema.isSchema(payload) && hasRedacted(payload)
}
