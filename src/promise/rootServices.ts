import { Context } from "effect"
import { despiteFakeTimers } from "../core/base/realTimers.ts"
import { type LoggerOption, loggingTo } from "./logger.ts"

/** Returns the services of all fibers that the function `of` starts. */
export const rootServices = (of: string, logger: LoggerOption["logger"]): Context.Context<never> =>
  Context.merge(loggingTo(of, logger), despiteFakeTimers())
