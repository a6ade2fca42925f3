/** A workflow of one state, for tests that look at the result and the warnings of a run in memory. */
import { Effect, Logger, Schema } from "effect"
import { Workflow } from "sluice"

export class Job extends Workflow.define("Job")
  .failure(Schema.Unknown)
  .store({ sum: Schema.Int, unset: Schema.Int }, { sum: 0 })
  .state("Work", Schema.Int, ["Done"])
  .exit("Done", Schema.Unknown)
  .start("Work") {}

export const done = ({ results, to }: Workflow.Context<typeof Job, "Work"> & { readonly results: unknown }) =>
  to.Done(results)

export const runLogged = async (run: Effect.Effect<{ readonly payload: unknown }, unknown>) => {
  const warnings: Array<string> = []
  const logger = Logger.make(({ message }) => void warnings.push(String(message)))
  const { payload } = await Effect.runPromise(Effect.provide(run, Logger.layer([logger])))
  return { result: payload, warnings }
}
