/** `sluice runs compare`: finds past decisions that the code of a module would take differently. */
import { Console, Effect } from "effect"
import { Command, Flag } from "effect/cli"
import { count } from "../../core/base/displayText.ts"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import { formatFirstEntries } from "../../core/base/formatErrorLine.ts"
import { compareDecisions, type Decisions, type Difference, waysOf } from "../deploy/compareDecisions.ts"
import { notCalledIn, wayOf } from "../deploy/report.ts"
import { place } from "./journal.ts"
import { source } from "./loadModule.ts"
import { findIn } from "./moduleExports.ts"
import { servedBy } from "./servedWorkflows.ts"
import { refusal, refusing, userErrors } from "./userErrors.ts"

/** `sluice runs compare FILE` */
export const compare = Command.make(
  "compare",
  {
    ...source,
    place,
    last: Flag.Int("last").pipe(
      Flag.withDescription("Number of ended runs to compare for each workflow, the newest first. Default: 1000"),
      Flag.filter(
        (last) => last > 0,
        (last) => `Expected a number above 0, not ${last}`
      ),
      Flag.withDefault(1000)
    ),
    showsPayloads: Flag.Boolean("show").pipe(
      Flag.withDescription("Writes the stored payloads of the first differences, too"),
      Flag.withDefault(false)
    )
  },
  Effect.fnUntraced(function* ({ last, place, showsPayloads, ...source }) {
    const served = yield* servedBy(yield* findIn(source))
    const deciding = served.flatMap(({ specs, ...deployed }) => (specs === undefined ? [] : [{ ...deployed, specs }]))
    if (deciding.length === 0) return yield* refusal.nothingDecides(source.file)
    const journal = yield* place.open
    const leftOut: Array<string> = []
    for (const deployed of deciding) {
      const { name } = deployed.graph
      const decisions = yield* refusing(compareDecisions(journal, deployed, last))
      yield* Console.log(report(name, decisions, showsPayloads))
      if (!hasCompared(decisions)) leftOut.push(`the decisions of '${escapeControlChars(name)}': ${whyNot(decisions)}`)
    }
    if (leftOut.length === deciding.length) return yield* refusal.notLookedAt(leftOut)
  }, userErrors)
).pipe(
  Command.withDescription("Repeats past decisions with the code of a module, and lists those that would differ"),
  Command.withExamples([{ command: "sluice runs compare src/orders.ts --db orders.db --last 1000" }])
)

const hasCompared = ({ asked, differences, random }: Decisions): boolean =>
  differences.length > 0 || [...asked.keys()].some((state) => !random.has(state))

const whyNot = ({ runs }: Decisions): string =>
  runs === 0
    ? "the journal has no ended run of it"
    : "none could be compared. Keep a decision apart from the work, in a state that only chooses or in a join"

export const report = (workflow: string, decisions: Decisions, showsPayloads: boolean): string => {
  const { asked, differences, notAsked, notCalled, random, runs } = decisions
  const different = new Set(differences.map(({ runId }) => runId)).size
  const sum = [...asked.values()].reduce((sum, number) => sum + number, 0)
  const open = [...notAsked].map(([state, number]) =>
    asked.has(state) ? `${state} (${number} of ${number + asked.get(state)!} decisions)` : state
  )
  const but = notCalled.size === 0 ? "" : `, but ${count(notCalled.size, "state")} not looked at`
  const verdict = hasCompared(decisions) ? `${different} would now take a different transition${but}` : "not looked at"
  return [
    `${escapeControlChars(workflow)}: ${count(runs, "run")}, ${verdict}`,
    ...waysOf(differences).flatMap((alike) => [
      `  ${wayOf(alike[0])}: ${alike.length}`,
      `    ${formatFirstEntries(alike, ({ runId }) => escapeControlChars(runId)).join(", ")}`,
      ...(showsPayloads ? alike.slice(0, 3).map(payloadsOf) : [])
    ]),
    `  ${count(sum, "decision")} repeated`,
    ...notCalledIn(notCalled).map((line) => `  ${line}`),
    ...(random.size === 0
      ? []
      : [`  not comparable, since the result is random: ${[...random].map(escapeControlChars).join(", ")}`]),
    ...(open.length === 0
      ? []
      : [`  not comparable, since they need an Effect or fail: ${open.map(escapeControlChars).join(", ")}`])
  ].join("\n")
}

const payloadsOf = ({ before, now, payload }: Difference): string =>
  [
    `    with ${escapeControlChars(payload)}`,
    `      was ${escapeControlChars(before)}`,
    `      is  ${escapeControlChars(now)}`
  ].join("\n")
