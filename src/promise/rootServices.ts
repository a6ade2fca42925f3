import { Context } from "effect"
import { type LoggerOption, makeLoggerServices } from "../core/base/loggerAdapter.ts"
import { realSchedulerServices } from "../core/base/realTimers.ts"

/** Returns the services of all fibers that the function `of` starts. */
export const rootServices = (of: string, logger: LoggerOption["logger"]): Context.Context<never> =>
  Context.merge(makeLoggerServices(of, logger), realSchedulerServices())
