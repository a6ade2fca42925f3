/** Collects the events of runs, and formats them as text for assertions. */
import { Cause, type Context, Effect, Exit, Layer, Predicate, type Scope } from "effect"
import type { RunEvent } from "sluice/types"
import { match, P } from "ts-pattern"
import { observerLayer } from "../../src/core/engine/telemetry/observers.ts"
import { settle } from "./runs.ts"

/** An observer Layer that synchronously appends every run event to `events`. */
export const collecting = (events: Array<RunEvent>): Layer.Layer<never> =>
  observerLayer(
    Effect.succeed((event) => {
      events.push(event)
    })
  )

/** Like `collecting`, but already built, so that a run in this context starts without building the Layer first. */
export const collectingIn = (events: Array<RunEvent>): Effect.Effect<Context.Context<never>, never, Scope.Scope> =>
  Layer.build(collecting(events))

/** Runs an Effect for up to an hour of virtual time, and returns the events that it emitted. */
export const eventsOf = <A, E, R>(run: Effect.Effect<A, E, R>): Effect.Effect<ReadonlyArray<RunEvent>, never, R> =>
  Effect.gen(function* () {
    const events: Array<RunEvent> = []
    yield* settle(Effect.provide(run, collecting(events)))
    return events
  })

/** Formats an event as the documentation's table does: its tag, and the attempt, branch or state that it belongs to. */
export const step = (event: RunEvent): string =>
  match(event)
    .with({ _tag: "Waiting" }, (waiting) => `Waiting ${waiting.for}`)
    .with({ _tag: "Joined" }, ({ proceeds }) => `Joined ${proceeds ? "proceeds" : "fails"}`)
    .with({ branch: P.union(P.string, P.number) }, ({ _tag, branch }) => `${_tag} ${branch}`)
    .with(
      { _tag: P.union("Compensating", "Compensated", "CompensationFailed") },
      ({ _tag, state }) => `${_tag} ${state}`
    )
    .with(
      { _tag: P.union("AttemptStarted", "AttemptFailed", "AttemptInterrupted", "Retried") },
      ({ _tag, attempt }) => `${_tag} ${attempt}`
    )
    .otherwise(({ _tag }) => _tag)

/** Formats an event as one line, with all of its details except the run's identity. */
export const told = (event: RunEvent): string => {
  const after = "duration" in event ? ` after ${event.duration}` : ""
  const cause = causeOf(event)
  const because = cause === undefined ? "" : `: ${briefCause(cause)}`
  return `${event.time} ${event.state} ${step(event)}${details(event)}${after}${because}`
}

const causeOf = (event: RunEvent): Cause.Cause<unknown> | undefined =>
  match(event)
    .with({ _tag: "RunFinished" }, ({ exit }) => (Exit.isFailure(exit) ? exit.cause : undefined))
    .with({ cause: P.nonNullable }, ({ cause }) => cause)
    .otherwise(() => undefined)

const details = (event: RunEvent): string =>
  match(event)
    .with({ _tag: "RunStarted" }, ({ caller, input }) => {
      const by = caller === undefined ? "" : `, called by ${caller.workflow} ${caller.runId} ${caller.state}`
      return ` with ${brief(input)}${by}`
    })
    .with({ _tag: "StateEntered" }, { _tag: "Compensating" }, ({ payload }) => ` with ${brief(payload)}`)
    .with({ _tag: "TransitionTaken" }, ({ attempt, payload, target }) => {
      return ` to ${target} with ${brief(payload)} in attempt ${attempt}`
    })
    .with({ _tag: P.string.startsWith("Branch") }, ({ attempt }) => ` in attempt ${attempt}`)
    .with({ _tag: "Joined" }, ({ attempt, failures, interrupted, strategy, successes }) => {
      return `, ${strategy} in attempt ${attempt}: ${successes} + ${failures} + ${interrupted}`
    })
    .with({ _tag: "Waiting" }, ({ attempt, signals = [], until }) => {
      const names = signals.length === 0 ? "" : ` ${signals.join(" or ")}`
      return `${names}${until === undefined ? "" : ` until ${until}`} in attempt ${attempt}`
    })
    .with({ _tag: "Signalled" }, ({ payload, signal }) => ` ${signal} with ${brief(payload)}`)
    .with(
      { _tag: "Emitted" },
      ({ attempt, event, payload }) => ` ${event} with ${brief(payload)} in attempt ${attempt}`
    )
    .with({ _tag: "RunFinished" }, ({ exit }) => (Exit.isSuccess(exit) ? " well" : ""))
    .otherwise(() => "")

/** Summarizes a cause as the names of its errors and defects, or as "interrupted". */
const briefCause = (cause: Cause.Cause<unknown>): string =>
  cause.reasons
    .map((reason) =>
      Cause.isFailReason(reason)
        ? brief(reason.error)
        : Cause.isDieReason(reason)
          ? `died of ${brief(reason.defect)}`
          : "interrupted"
    )
    .join(" and ")

const brief = (value: unknown): string => {
  if (Predicate.hasProperty(value, "_tag") && Predicate.isString(value._tag)) return value._tag
  return value instanceof Error ? value.message : (JSON.stringify(value) ?? "nothing")
}
