/** Recognizes the code of an async signal or timer handler, which has no fiber to identify it. */
import { type AsyncStorage, makeAsyncStorage } from "../../base/asyncHooks.ts"
import type { Perform, Run, Visit } from "../visit/Visit.ts"

/** `null` if the runtime has none. */
let storage: AsyncStorage<Visit> | null | undefined

/** Only a run that may drop a request needs to know who sends it, so other calls pay nothing. */
export const withKnownAsyncContext =
  (perform: Perform): Perform =>
  (visit) => {
    const { droppedSignals, signalsWithReply } = visit.runtime.machine
    if (visit.frame?.call === undefined || signalsWithReply.size === 0 || droppedSignals.size === 0)
      return perform(visit)
    if (storage === undefined) storage = makeAsyncStorage() ?? null
    return storage === null ? perform(visit) : storage.run(visit, perform, visit)
  }

/** The run whose async handler has started the calling code. Code that outlives the handler's call does not count. */
export const runOfAsyncHandler = (): Run | undefined => {
  const visit = storage?.getStore()
  return visit?.frame?.call?.isRunning ? visit.runtime : undefined
}
