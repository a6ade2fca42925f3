/**
 * `sluice runs compare FILE` replays the decisions of past runs with a module's code, and lists those that would now
 * come out differently.
 */
import { Console, Effect } from "effect"
import { Command, Flag } from "effect/cli"
import { count } from "../../core/base/displayText.ts"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import { formatFirstEntries } from "../../core/base/formatErrorLine.ts"
import { codecAdvice } from "../../durable/journal/encodedText.ts"
import {
  compareDecisions,
  type DecisionComparison,
  type Difference,
  groupDifferences,
  maxExamples
} from "../deploy/compareDecisions.ts"
import { describeDifference, describeSkipped, formatEncodedRuns, formatSkippedStates } from "../deploy/report.ts"
import { journalFlags } from "./journal.ts"
import { moduleArguments } from "./loadModule.ts"
import { loadExports } from "./moduleExports.ts"
import { findDeployedWorkflows } from "./servedWorkflows.ts"
import { cliErrors, mapToUserError, withUserErrors } from "./userErrors.ts"

export const compare = Command.make(
  "compare",
  {
    ...moduleArguments,
    location: journalFlags,
    last: Flag.Int("last").pipe(
      Flag.withDescription("Number of ended runs to compare for each workflow, newest first. Default: 1000"),
      Flag.filter(
        (last) => last > 0,
        (last) => `Expected a number above 0, not ${last}`
      ),
      Flag.withDefault(1000)
    ),
    showsPayloads: Flag.Boolean("show").pipe(
      Flag.withDescription("Also prints the stored payloads of the first few differences"),
      Flag.withDefault(false)
    )
  },
  Effect.fnUntraced(function* ({ last, location, showsPayloads, ...source }) {
    const deployedWorkflows = yield* findDeployedWorkflows(yield* loadExports(source))
    const implementedWorkflows = deployedWorkflows.flatMap(({ specs, ...deployed }) =>
      specs === undefined ? [] : [{ ...deployed, specs }]
    )
    if (implementedWorkflows.length === 0) return yield* cliErrors.noImplementedWorkflow(source.file)
    const journal = yield* location.open
    const unchecked: Array<string> = []
    for (const deployed of implementedWorkflows) {
      const { name } = deployed.graph
      const decisions = yield* mapToUserError(compareDecisions(journal, deployed, last))
      yield* Console.log(formatComparison(name, decisions, showsPayloads))
      if (!hasComparedAny(decisions))
        unchecked.push(`the decisions of '${escapeControlChars(name)}': ${explainNothingCompared(decisions)}`)
    }
    if (unchecked.length === implementedWorkflows.length) return yield* cliErrors.checkIncomplete(unchecked)
  }, withUserErrors)
).pipe(
  Command.withDescription("Replays past decisions with a module's code, and lists those that would differ"),
  Command.withExamples([{ command: "sluice runs compare src/orders.ts --db orders.db --last 1000" }])
)

const hasComparedAny = ({ replayed, differences, nondeterministic }: DecisionComparison): boolean =>
  differences.length > 0 || [...replayed.keys()].some((state) => !nondeterministic.has(state))

const explainNothingCompared = ({ encodedRuns, runs }: DecisionComparison): string =>
  runs === 0
    ? "the journal has no ended runs of this workflow"
    : encodedRuns > 0
      ? `their data is encoded. ${codecAdvice}`
      : "none could be compared. Separate decisions from side effects: put them in a join, or in a state that only chooses a transition"

export const formatComparison = (workflow: string, decisions: DecisionComparison, showsPayloads: boolean): string => {
  const { replayed, differences, notReplayable, skippedAsUnsafe, nondeterministic, runs } = decisions
  const changedRunCount = new Set(differences.map(({ runId }) => runId)).size
  const total = [...replayed.values()].reduce((total, number) => total + number, 0)
  const notComparable = [...notReplayable].map(([state, number]) =>
    replayed.has(state) ? `${state} (${number} of ${number + replayed.get(state)!} decisions)` : state
  )
  const skipped = describeSkipped(decisions)
  const caveat = skipped && `, but ${skipped} not looked at`
  const verdict = hasComparedAny(decisions)
    ? `${changedRunCount} would now take a different transition${caveat}`
    : "not looked at"
  return [
    `${escapeControlChars(workflow)}: ${count(runs, "run")}, ${verdict}`,
    ...groupDifferences(differences).flatMap((group) => [
      `  ${describeDifference(group[0])}: ${group.length}`,
      `    ${formatFirstEntries(group, ({ runId }) => escapeControlChars(runId)).join(", ")}`,
      ...(showsPayloads ? group.slice(0, maxExamples).map(formatPayloads) : [])
    ]),
    `  ${count(total, "decision")} repeated`,
    ...[...formatSkippedStates(skippedAsUnsafe), ...formatEncodedRuns(decisions.encodedRuns)].map(
      (line) => `  ${line}`
    ),
    ...(nondeterministic.size === 0
      ? []
      : [`  not comparable, since the result is random: ${[...nondeterministic].map(escapeControlChars).join(", ")}`]),
    ...(notComparable.length === 0
      ? []
      : [`  not comparable, since they need an Effect or fail: ${notComparable.map(escapeControlChars).join(", ")}`])
  ].join("\n")
}

const formatPayloads = ({ oldPayload, newPayload, payload }: Difference): string =>
  [
    `    with ${escapeControlChars(payload)}`,
    `      was ${escapeControlChars(oldPayload)}`,
    `      is  ${escapeControlChars(newPayload)}`
  ].join("\n")
