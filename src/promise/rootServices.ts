import { Context } from "effect"
import { type LoggerOption, loggingTo } from "../core/base/loggerAdapter.ts"
import { despiteFakeTimers } from "../core/base/realTimers.ts"

/** Returns the services of all fibers that the function `of` starts. */
export const rootServices = (of: string, logger: LoggerOption["logger"]): Context.Context<never> =>
  Context.merge(loggingTo(of, logger), despiteFakeTimers())
