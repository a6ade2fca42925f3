/**
 * `node run.ts MODULE OUTPUT` runs each generated workflow without a fault, and then makes each function that a run has
 * called fail in turn. A fault can reveal further functions, such as a catch, so it goes on to combine faults.
 */
import { writeFileSync } from "node:fs"
import { pathToFileURL } from "node:url"
import { Array, Cause, Effect, Exit, Logger } from "effect"
import { TestClock } from "effect/testing"
import { WorkflowDefinitionError } from "sluice"
import { type AnyFlow, childLayer, Scenario } from "./fixture.ts"

interface Run {
  readonly calls: ReadonlyArray<string>
  readonly errors: ReadonlyArray<string>
}

export interface Observed {
  /** The runs by their faults. */
  readonly runs: Record<string, Run>
}

const maxFaults = 3

const runWith = Effect.fnUntraced(function* (flow: AnyFlow, faults: ReadonlyArray<string>) {
  const calls: Array<string> = []
  const id = `run ${faults}`
  const fiber = yield* Effect.forkChild(
    Effect.provideService(flow.run({ calls, faults }, { id }), Scenario, { calls, faults })
  )
  const signals = Effect.forEach(["S0", "S1", "S2"] as const, (name) => flow.signal(id, name))
  yield* Effect.forkChild(Effect.delay(signals, 3))
  yield* Effect.forkChild(Effect.delay(flow.signal(id, "Go"), faults.includes("Slow") ? 19 : 1))
  // If a hedged attempt has taken the signal and failed to undo its work, the other attempt is still waiting.
  yield* Effect.forkChild(Effect.delay(flow.signal(id, "Go"), "1 hour"))
  return (): Run => {
    const exit = fiber.pollUnsafe()
    if (exit === undefined) return { calls, errors: ["the run has not ended"] }
    const failures = Exit.isFailure(exit) ? exit.cause.reasons.filter(Cause.isFailReason) : []
    return { calls, errors: failures.map(({ error }) => error._tag) }
  }
})

const explore = Effect.fnUntraced(function* (flow: AnyFlow) {
  const runs: Record<string, Run> = {}
  let scenarios: ReadonlyArray<ReadonlyArray<string>> = [[]]
  for (let size = 0; size <= maxFaults; size++) {
    const results = yield* Effect.forEach(scenarios, (faults) => runWith(flow, faults))
    yield* TestClock.adjust("1 day")
    scenarios = Array.dedupe(
      scenarios.flatMap((faults, index) => {
        const run = results[index]!()
        runs[faults.join()] = run
        return Array.difference(new Set(["Slow", ...run.calls]), faults).map((fault) => [...faults, fault].sort())
      })
    )
  }
  return runs
})

const observe = async (flow: AnyFlow): Promise<Observed> => {
  const runs = await explore(flow).pipe(
    Effect.provide(childLayer),
    Effect.provide([TestClock.layer({ warningDelay: "1 hour" }), Logger.layer([])]),
    Effect.runPromise
  )
  return { runs }
}

Error.stackTraceLimit = 0
const [module = "", output = ""] = process.argv.slice(2)
const observed: Record<string, Observed> = {}
for (const [name, makeFlow] of Object.entries<() => AnyFlow>(await import(pathToFileURL(module).href))) {
  try {
    observed[name] = await observe(makeFlow())
  } catch (error) {
    if (!(error instanceof WorkflowDefinitionError)) throw error
  }
}
writeFileSync(output, JSON.stringify(observed))
