/**
 * Decides whether an operator may retry, move, rewind or fork a run. Each check fails if the command is never safe, and
 * otherwise returns the states whose work the command would repeat. The commands, the CLI's `--dry-run` and the
 * dashboard's forms all ask here, so they agree.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../core/base/status.ts"
import { violationsOfJump } from "../../core/graph/pathRules.ts"
import { RunNotReady } from "../journal/durableErrors.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { readHandlers } from "../records/journalNotes.ts"
import {
  completedSince,
  findRepeatedByFork,
  findRepeatedByMove,
  isFirstStep,
  type NamedStep,
  readCompletedWork,
  readNamedSteps,
  readWorkOfForks,
  targetsOfState
} from "./completedWork.ts"
import type { RunReader } from "./duplicateStart.ts"
import {
  hasIncompleteRollback,
  rejectIfChildUnfinished,
  rejectIfRepeatsCompletedStep,
  rejectIfRollbackIncomplete,
  rejectIfUnfinished
} from "./pendingCompensations.ts"
import { readRollbacks } from "./rolledBackVisits.ts"

type Check<A = ReadonlyArray<string>> = Effect.Effect<A, JournalUnavailable | RunNotReady>

export const notReady = ({ id: runId, status, workflow }: LoadedRun, needs: string): RunNotReady =>
  new RunNotReady({ workflow, runId, status, needs })

const quoteAll = (names: ReadonlyArray<string>): string => names.map((name) => `'${name}'`).join(", ")

export const repeatAdvice = "If you want that, pass `repeat: true`, or `--repeat` in the CLI"

export const rejectUnaskedRepeat = (
  command: "retry" | "fork",
  run: LoadedRun,
  states: ReadonlyArray<string>,
  repeat: boolean
): Effect.Effect<void, RunNotReady> =>
  repeat || states.length === 0
    ? Effect.void
    : Effect.fail(
        notReady(
          run,
          `\`${command}\` would repeat completed work of ${quoteAll(states)} under new idempotency keys. ${repeatAdvice}`
        )
      )

export const rejectIfEnded = (run: LoadedRun): Effect.Effect<void, RunNotReady> => {
  if (!isEnded(run.status)) return Effect.void
  const reuseIdAdvice =
    run.status === "failed" ? ". If a signal with `start` should reuse this id, free it with `resolve`" : ""
  return Effect.fail(
    notReady(run, `\`retry\` needs a run that has not ended. Start a new run, or use \`fork\`${reuseIdAdvice}`)
  )
}

/** Checks a `retry` whose `from` is the state or exit `target`. */
export const checkMove = (client: RunReader, run: LoadedRun, target: string): Check =>
  Effect.gen(function* () {
    const { graph, journal } = client
    yield* rejectIfRollbackIncomplete(client, run)
    yield* rejectIfUnfinished(run, target)
    yield* rejectIfRepeatsCompletedStep(client, run, target)
    const steps = yield* readNamedSteps(client, run, 0)
    if (steps.some(({ state }) => state === target)) yield* rejectIfChildUnfinished(journal, run)
    // Only the steps after the last deleted one are known to follow each other.
    const path = steps.slice(steps.findLastIndex(({ seq }, index) => steps[index - 1]?.seq !== seq - 1))
    const states = path.map(({ state }) => state)
    const violations = violationsOfJump(graph, states, isFirstStep(graph, path[0]!), target)
    if (violations.length > 0)
      return yield* notReady(run, `continuing in '${target}' would break a \`.never\` rule: ${violations.join("; ")}`)
    // An entity that skips a failed step and waits again only begins the next round of its loop.
    const current = states.at(-1)!
    const isWait = (yield* readHandlers(journal, run.workflow))(target)?.kind === "wait"
    if (isWait && target !== current && targetsOfState(graph, current).includes(target)) return []
    return findRepeatedByMove(graph, steps, yield* readCompletedWork(client, run, steps), target)
  })

/** Checks a `retry` whose `visit` is `seq`. */
export const checkRewind = (client: RunReader, run: LoadedRun, seq: number): Check =>
  Effect.gen(function* () {
    yield* rejectIfRollbackIncomplete(client, run)
    yield* rejectIfRepeatsCompletedStep(client, run, seq)
    yield* rejectIfChildUnfinished(client.journal, run)
    yield* rejectIfSkipsUndoneStep("retry", run, (yield* readRollbacks(client.journal, run))(seq))
    return completedSince(yield* readCompletedWork(client, run, yield* readNamedSteps(client, run, seq)), seq)
  })

/** Checks what all forks of a run need, and returns the check for a fork from a step with the number `from` or more. */
export const checkForks = (
  client: RunReader,
  run: LoadedRun,
  from: number
): Check<(step: NamedStep) => Effect.Effect<ReadonlyArray<string>, RunNotReady>> =>
  Effect.gen(function* () {
    if (!isEnded(run.status))
      return yield* notReady(run, "`fork` needs a run that has ended. To take this run back, use `retry` with `visit`")
    if (yield* hasIncompleteRollback(client, run))
      return yield* notReady(
        run,
        "`fork` needs a run without steps that it failed to undo. Use `undoAgain` or `resolve`"
      )
    const undoneBefore = yield* readRollbacks(client.journal, run)
    const completed = yield* readCompletedWork(client, run, yield* readNamedSteps(client, run, from))
    const workOfForks = yield* readWorkOfForks(client, run)
    return (step) =>
      Effect.as(
        rejectIfSkipsUndoneStep("fork", run, undoneBefore(step.seq)),
        findRepeatedByFork(client.graph, step, completed, workOfForks)
      )
  })

/** Continuing after an undone step could ship an order whose charge was refunded. */
const rejectIfSkipsUndoneStep = (
  command: "retry" | "fork",
  run: LoadedRun,
  undone: NamedStep | undefined
): Effect.Effect<void, RunNotReady> =>
  undone === undefined
    ? Effect.void
    : Effect.fail(
        notReady(
          run,
          `\`${command}\` would skip step ${undone.seq} in state '${undone.state}', which was undone. Choose that step, or an earlier one`
        )
      )
