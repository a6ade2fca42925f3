/**
 * Replaces `sourceAnalysis.ts` when `SLUICE_HIDE_SOURCES` is set. The engine then sees every handler as a bound function, which has no source, so
 * it takes the general path that a wrapped handler would take.
 */
import * as analysis from "../../src/core/engine/userCode/sourceAnalysis.ts"

export const analyzeContextUsage = (f) => analysis.analyzeContextUsage(f.bind(undefined))

export const onlyDestructuresSecondParameter = (f) => analysis.onlyDestructuresSecondParameter(f.bind(undefined))

export const { originalFunctions } = analysis
