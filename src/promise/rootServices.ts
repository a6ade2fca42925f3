import { Context } from "effect"
import { type LoggerOption, makeLoggerServices } from "../core/base/loggerAdapter.ts"
import { realSchedulerServices } from "../core/base/realTimers.ts"

/**
 * Returns the logger and Effect's fiber scheduler for `open`, `work` and `toPromise`. `functionName` is used in error
 * messages.
 */
export const rootServices = (functionName: string, logger: LoggerOption["logger"]): Context.Context<never> =>
  Context.merge(makeLoggerServices(functionName, logger), realSchedulerServices())
