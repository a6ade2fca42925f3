/** The options that the functions of `sluice/promise` share, with the names that other libraries give them. */
import { logger } from "../core/base/commonOptionNames.ts"

export const abortSignal: RegExp = /^abortsignal$/

export const providingNames: Readonly<Record<"provide" | "logger", RegExp>> = {
  provide: /^(providers|layers?|services)$/,
  logger
}
