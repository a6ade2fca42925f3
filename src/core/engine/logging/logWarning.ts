/**
 * The one function that logs Sluice's warnings. It gives each a name, so that alerts need not match English. It also adds
 * the fields of the run, because many warnings are logged outside the run's fiber, or in the fiber of its parent.
 */
import { type Cause, Effect, References } from "effect"
import { log } from "../../base/log.ts"
import { attribute } from "./attributeNames.ts"
import type { WarningName } from "./WarningName.ts"

/** The run that a warning is about. A run that is executing has a `state`, and one from the journal has a `visit`. */
export interface WarnedRun {
  readonly id: string
  readonly workflow: string
  readonly state?: string
  readonly visit?: { readonly place: string }
}

type Fields = Readonly<Record<string, unknown>>

/** Without a `run`, the warning keeps the fields of the run whose fiber logs it, if there is one. */
export const logWarning = (
  name: WarningName,
  run: WarnedRun | undefined,
  message: string,
  cause?: Cause.Cause<unknown>
): Effect.Effect<void> => {
  // Read the state now, because the run may have moved on when a forked warning is logged.
  const location = run && { id: run.id, workflow: run.workflow, state: run.state ?? run.visit?.place }
  return Effect.updateService(log("Warn", message, cause), References.CurrentLogAnnotations, (fields) => ({
    ...(location === undefined ? fields : withRun(fields, location)),
    [attribute.warning]: name
  }))
}

const withRun = (
  fields: Fields,
  { id, state, workflow }: { readonly id: string; readonly workflow: string; readonly state: string | undefined }
): Fields => {
  // The run's own fiber knows the state better: during a compensation, it names the state that is being undone.
  if (fields[attribute.runId] === id && fields[attribute.workflow] === workflow && attribute.state in fields)
    return fields
  const { [attribute.state]: _otherRunsState, ...rest } = fields
  return { ...rest, [attribute.workflow]: workflow, [attribute.runId]: id, ...(state && { [attribute.state]: state }) }
}
