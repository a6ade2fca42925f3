/** Locates the external programs that tests need but npm does not provide. */
import { join } from "node:path"
import { executeSync } from "./children.ts"

/** Returns the path of a program, or throws if it is missing. */
export const findProgram = (name: "postgresql" | "chromium" | "nginx" | "pgbouncer"): string => {
  if (process.env.SLUICE_TESTS === "local")
    throw new Error(`\`npm test\` must not need ${name}: give this file the suffix .system.test.ts`)
  return executeSync(join(import.meta.dirname, "../../.ci/programs"), [name]).trim()
}
