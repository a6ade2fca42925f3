/** Runs the benchmark workloads on competing durable engines, with one step for each state of the Sluice workflow. */
import { DBOS } from "@dbos-inc/dbos-sdk"
import * as NodeCrypto from "@effect/platform-node/NodeCrypto"
import { PgClient } from "@effect/sql-pg"
import { Array, Effect, Layer, ManagedRuntime, Redacted, References, Schema } from "effect"
import { ClusterWorkflowEngine, SingleRunner } from "effect/cluster"
import { Activity, Workflow } from "effect/workflow"
import { OpenWorkflow } from "openworkflow"
import { BackendSqlite } from "openworkflow/sqlite"
import type { Load } from "./byHand.ts"

/** Executes one run of a workload under the given id. */
type Run = (id: string, load: Load) => Promise<unknown>

const Steps = Workflow.make("Steps", {
  payload: { id: Schema.String, states: Schema.Int, payload: Schema.String },
  success: Schema.String,
  idempotencyKey: ({ id }) => id
})

/** In Effect's workflow engine, each step is an `Activity`. */
const steps = Steps.toLayer(({ payload, states }) =>
  Effect.as(
    Effect.forEach(
      Array.range(1, states),
      (n) => Activity.make({ name: `${n}`, success: Schema.String, execute: Effect.succeed(payload) }),
      { discard: true }
    ),
    payload
  )
)

/** Starts the workflow engine of Effect's cluster, with this process as its only runner. */
const startEffect = async (url: string): Promise<Run> => {
  const runtime = ManagedRuntime.make(
    steps.pipe(
      Layer.provideMerge(ClusterWorkflowEngine.layer),
      Layer.provide(SingleRunner.layer({ runnerStorage: "sql" })),
      Layer.provide([PgClient.layer({ url: Redacted.make(url) }), NodeCrypto.layer]),
      Layer.provideMerge(Layer.succeed(References.MinimumLogLevel, "Error"))
    )
  )
  return (id, { payload, states }) => runtime.runPromise(Steps.execute({ id, states, payload }))
}

const startDbos = async (url: string): Promise<Run> => {
  DBOS.setConfig({ name: "bench", systemDatabaseUrl: url, logLevel: "error" })
  const steps = DBOS.registerWorkflow(
    async ({ payload, states }: Load) => {
      for (let n = 0; n < states; n++) await DBOS.runStep(async () => payload, { name: `${n}` })
      return payload
    },
    { name: "steps" }
  )
  await DBOS.launch()
  return async (id, load) => (await DBOS.startWorkflow(steps, { workflowID: id })(load)).getResult()
}

/** Functions that start each engine in this process, over PostgreSQL. */
export const peers = { "Effect's workflows": startEffect, DBOS: startDbos }

/**
 * Starts OpenWorkflow on SQLite. Its client polls for results only once a second, so the workflow reports its own end
 * to keep the timing fair.
 */
export const startOpenWorkflow = async (filename: string) => {
  const backend = BackendSqlite.connect(filename)
  const engine = new OpenWorkflow({ backend })
  const ended = new Map<string, () => void>()
  const steps = engine.defineWorkflow<{ readonly id: string; readonly load: Load }, void>(
    { name: "steps" },
    async ({ input: { id, load }, step }) => {
      for (let n = 0; n < load.states; n++) await step.run({ name: `${n}` }, () => load.payload)
      ended.get(id)?.()
    }
  )
  const worker = engine.newWorker({ concurrency: 100 })
  await worker.start()
  const run: Run = (id, load) =>
    new Promise<void>((resolve, reject) => {
      ended.set(id, resolve)
      steps.run({ id, load }).catch(reject)
    })
  const stop = async () => {
    await worker.stop()
    await backend.stop()
  }
  return { run, stop }
}
