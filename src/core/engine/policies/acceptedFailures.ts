/** Predicts whether a `.catch` will handle a failure. A parent may give a child up only if it can go on without it. */
import type { Policy } from "../../graph/HandlerSpec.ts"
import { tagOf } from "../userCode/handlerResult.ts"

export const isCaughtBy = (policies: ReadonlyArray<Policy>, error: unknown): boolean =>
  policies.some(
    (policy) => policy._tag === "catch" || (policy._tag === "catchTags" && Object.hasOwn(policy.cases, tagOf(error)))
  )
