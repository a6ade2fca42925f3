/**
 * A join calls its function only once the losers have stopped and been undone. A time limit keeps counting meanwhile,
 * because an offer may expire. So a slow loser can cost a race its winner, which is surprising enough for a warning.
 */
import { Effect } from "effect"
import { logWarning } from "../logging/logWarning.ts"
import type { Run } from "../visit/Visit.ts"

export const recordWinners = (run: Run): void => {
  run.extras.wonSeq = run.seq
}

export const forgetWinners = (run: Run): void => {
  if (run.extrasIfAny !== undefined) run.extrasIfAny.wonSeq = undefined
}

/** Returns the warning to log if a limit ends the state's work now, or `undefined` if no winner would be discarded. */
export const warningIfWon = (run: Run): Effect.Effect<void> | undefined =>
  run.extrasIfAny?.wonSeq === run.seq
    ? Effect.map(
        logWarning(
          "winner-discarded",
          run,
          `Run '${run.id}' of workflow '${run.workflow}' discards the winner of a join in state '${run.state}', because a time limit expired while the losers were being stopped and undone. To keep it, limit each branch instead, or use \`within\``
        ),
        () => forgetWinners(run)
      )
    : undefined
