/**
 * Warns when a durable run calls an in-memory child workflow that has side effects. Such a child has no journal of its
 * own, so it starts again from the beginning after a crash.
 */
import { Effect } from "effect"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import { logWith, warnOnce } from "../logging/warnOnce.ts"
import { withoutPreviousError } from "../visit/previousError.ts"
import { findRepeatingAncestor } from "../visit/repeatingAncestor.ts"
import type { Run } from "../visit/Visit.ts"
import { warnAboutInMemoryChild } from "./discouragedPatterns.ts"

const findDurableParent = (run: Run): Run | undefined => {
  const durableParent = findRepeatingAncestor(run)
  return run.journal === undefined && durableParent.journal !== undefined ? durableParent : undefined
}

/** Warns that an in-memory child of a durable run has steps to undo. Returns `undefined` for any other run. */
export const warnIfStepsInMemory = (run: Run): Effect.Effect<void> | undefined => {
  const durableParent = findDurableParent(run)
  return durableParent && warnAboutInMemoryChild(durableParent, run.workflow, "has steps to undo")
}

/**
 * Warns about an in-memory child of a durable run: immediately if it has compensations, or else when it reads an
 * idempotency key. We cannot detect other side effects.
 */
export const warnIfSideEffectsInMemory = (run: Run): AnyEffect | undefined => {
  if (run.machine.hasCompensations) return warnIfStepsInMemory(run)
  const keys = run.settings?.childKeys
  const durableParent = keys && findDurableParent(run)
  if (keys === undefined || durableParent === undefined) return undefined
  // An async function reads its idempotency key outside any fiber, where no logger is available. So capture the
  // services for logging now.
  return Effect.map(Effect.context<never>(), (context) => {
    const services = withoutPreviousError(context)
    keys.onRead = () =>
      logWith(services, warnAboutInMemoryChild(durableParent, run.workflow, "uses an idempotency key"))
  })
}

/** Warns that an in-memory child of a durable run emitted a `keep: "all"` event, which no stream will receive. */
export const warnIfEventNotStreamed = (run: Run, event: string): void => {
  const durableParent = findDurableParent(run)
  if (durableParent === undefined) return
  const message = `Durable workflow '${durableParent.workflow}' calls '${run.workflow}' in state '${durableParent.state}'. That child lives in memory, so no stream has its event '${event}': emit it in the parent, or make the child durable and read its own stream`
  if (durableParent.services !== undefined)
    logWith(durableParent.services, warnOnce(durableParent.machine.specs, "event-not-streamed", durableParent, message))
}
