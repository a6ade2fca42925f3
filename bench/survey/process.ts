/** Measures the build in the folder that is its argument, on the commands of `survey.ts`. */
import { registerHooks } from "node:module"
import { join } from "node:path"
import { pathToFileURL } from "node:url"

// The workloads are always this build's, but they import Sluice and Effect from the build under test.
const parentURL = pathToFileURL(join(process.argv[2]!, "package.json")).href
registerHooks({
  resolve: (name, context, next) =>
    next(name, /^(sluice|effect|@effect)(\/|$)/.test(name) ? { ...context, parentURL } : context)
})

const loading = import("./measure.ts")
process.on("message", async (command: import("./measure.ts").Command) =>
  process.send!(await (await loading).perform(command))
)
