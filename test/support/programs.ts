/** Programs that npm has not. */
import { join } from "node:path"
import { executeSync } from "./children.ts"

/** Where a program is; throws when it is missing. */
export const findProgram = (name: "postgresql" | "chromium" | "nginx" | "pgbouncer"): string =>
  executeSync(join(import.meta.dirname, "../../.ci/programs"), [name]).trim()
