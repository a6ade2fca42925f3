/** Programs that npm has not. */
import { join } from "node:path"
import { executeSync } from "./children.ts"

/** Where a program is; throws when it is missing. */
export const findProgram = (name: "postgresql" | "chromium" | "nginx" | "pgbouncer"): string => {
  if (process.env.SLUICE_TESTS === "local")
    throw new Error(`\`npm test\` must not need ${name}: give this file the suffix .system.test.ts`)
  return executeSync(join(import.meta.dirname, "../../.ci/programs"), [name]).trim()
}
