/** Functions that work on after an interruption, while their run waits for them. Such a wait has no limit, so it is reported. */
import { Context, Effect, References } from "effect"
import type { CompensatedCall, Visit } from "../model.ts"
import { attribute } from "../watch/attributeNames.ts"

/** Time after the interruption at which a function is overdue, in milliseconds. */
const patience = 3_000

/** The Promises for which a durable run waits, with those of its children in memory. */
export interface PromiseWatch {
  /** Promises for which a fiber waits now. */
  readonly open: Set<{ readonly compensated: CompensatedCall | undefined }>
  /** Shows what the run waits for, until it is interrupted. Ends if the run must not wait any longer. */
  show(what: string): Effect.Effect<void>
}

export const PromiseWatch: Context.Reference<PromiseWatch | undefined> = Context.Reference<PromiseWatch | undefined>(
  "sluice/PromiseWatch",
  { defaultValue: () => undefined }
)

/** The work to which a function belongs. */
export type Site = Pick<Visit, "frame" | "named" | "runtime">

/** Last visit in which each run has warned. A thousand items that hang are one line. */
const warned = new WeakMap<object, number>()

/** Reports a function once it is overdue, until it is interrupted. Ends if the run must not wait any longer. */
export const reportOverdue = (site: Site | undefined): Effect.Effect<void> =>
  Effect.gen(function* () {
    yield* Effect.sleep(patience)
    const logged = yield* References.CurrentLogAnnotations
    const run = site?.runtime
    const { id, state, workflow } = run ?? {
      id: logged[attribute.runId],
      state: logged[attribute.state],
      workflow: logged[attribute.workflow]
    }
    const branch = site?.named === undefined ? "" : `branch '${site.named.name}' in `
    const what = `waits for the Promise of ${branch}state '${state}', which was interrupted and may have to be undone`
    if (run === undefined || warned.get(run) !== run.seq) {
      if (run !== undefined) warned.set(run, run.seq)
      yield* Effect.logWarning(
        `Run '${id}' of workflow '${workflow}' ${what}. It continues when that Promise settles: give the request a timeout of its own, and declare \`unfinished\``
      )
    }
    yield* (yield* PromiseWatch)?.show(`it ${what}`) ?? Effect.never
  })
