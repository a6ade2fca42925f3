/**
 * Checks the `signals` of a test, and finds their recipients. A child's id is generated, so a test names a child as a
 * webhook does: by its workflow and its tags.
 */
import { type Duration, Effect } from "effect"
import { durationProblems } from "../core/base/numericValidation.ts"
import { openStatuses } from "../core/base/status.ts"
import { type OptionNames, unknownOptionProblems } from "../core/base/unknownOptions.ts"
import type { Graph } from "../core/graph/Graph.ts"
import type { Client } from "../durable/client/Client.ts"
import { AssertionError } from "./AssertionError.ts"
import { show } from "./compareValues.ts"

export interface TestSignal {
  readonly at: Duration.Input
  readonly signal: string
  readonly payload?: unknown
  readonly id?: string | undefined
  readonly to?: Recipient | undefined
}

export interface Recipient {
  readonly workflow: { readonly graph: Graph }
  readonly tags?: Readonly<Record<string, unknown>> | undefined
}

const signalNames: OptionNames<TestSignal> = { at: true, signal: true, payload: true, id: true, to: true }

const recipientNames: OptionNames<Recipient> = { workflow: true, tags: true }

export const signalProblems = (tested: Graph, entry: TestSignal): ReadonlyArray<string> => [
  ...unknownOptionProblems(entry, signalNames, "a signal"),
  ...(entry.to === undefined
    ? nameProblems(tested, entry.signal, "")
    : recipientProblems(tested, entry.signal, entry.to)),
  ...durationProblems(`the time of the signal '${entry.signal}'`, entry.at)
]

const nameProblems = ({ signals }: Graph, signal: string, owner: string): ReadonlyArray<string> =>
  signals.some(({ name }) => name === signal) ? [] : [`'${signal}' is not a signal${owner}`]

const recipientProblems = (tested: Graph, signal: string, to: Recipient): ReadonlyArray<string> => {
  const subject = `the \`to\` of the signal '${signal}'`
  // JavaScript may pass anything here.
  const graph: Graph | undefined = to?.workflow?.graph
  if (tested.durable === undefined)
    return [`${subject} needs a journal: declare '${tested.name}' with \`Workflow.durable\``]
  if (graph?.durable === undefined)
    return [`${subject} needs a durable definition: write \`to: { workflow: Child, tags }\``]
  return [...unknownOptionProblems(to, recipientNames, subject), ...nameProblems(graph, signal, ` of '${graph.name}'`)]
}

/** Returns the ids of the unfinished runs that have the tags. */
export const findRecipients = (client: Client, { tags }: Recipient): Effect.Effect<ReadonlyArray<string>> =>
  // The cast is safe because `list` checks the tags against the definition.
  Effect.suspend(() => client.list({ status: openStatuses, tags: tags as never }, true)).pipe(
    Effect.map((runs) => runs.map(({ id }) => id)),
    Effect.orDie
  )

export const makeRecipientError = (
  signal: string,
  { tags, workflow }: Recipient,
  ids: ReadonlyArray<string>
): AssertionError => {
  const wanted = `one unfinished run of '${workflow.graph.name}'${tags === undefined ? "" : ` with the tags ${show(tags)}`}`
  const found =
    ids.length === 0
      ? "there is none: check the signal's `at`, and the `tags` option of that workflow's Layer in `process`"
      : "there are several: name a tag that tells them apart"
  return new AssertionError(`The signal '${signal}' needs ${wanted}, but ${found}`, ids.length, 1)
}
