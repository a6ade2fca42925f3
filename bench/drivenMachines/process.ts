/** Measures one workload, and prints its cost as JSON: `node --expose-gc process.ts WORKLOAD COUNT [BUILD]`. */
import { registerHooks } from "node:module"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { installTimers } from "./timers.ts"
import type { WorkloadName } from "./workloads.ts"

const [name, count, build] = process.argv.slice(2)

// The other build may be older than these workloads, so it supplies only Sluice and its own copy of Effect.
if (build !== undefined) {
  const parentURL = pathToFileURL(join(build, "package.json")).href
  registerHooks({
    resolve: (module, context, next) =>
      next(module, ["sluice", "sluice/promise", "effect"].includes(module) ? { ...context, parentURL } : context)
  })
}

installTimers()
const { Effect } = await import("effect")
const { workloads } = await import("./workloads.ts")

// The cast is safe because `tables.ts` passes a key of `workloads`.
console.log(JSON.stringify(await Effect.runPromise(Effect.scoped(workloads[name as WorkloadName](Number(count))))))
