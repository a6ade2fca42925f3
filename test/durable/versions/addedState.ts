/** Two releases of one version of a workflow. The new one adds the state `Pack`, which the old one cannot read. */
import { Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

const base = () => Workflow.durable("Parcel", { timeout: "1 day" }).signal("Go")

export class OldParcel extends base().state("Pay", Schema.Void, ["Done"]).exit("Done").start("Pay") {}

export class NewParcel extends base()
  .state("Pay", Schema.Void, ["Pack"])
  .state("Pack", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

export const releases = {
  old: Durable.layer(OldParcel.implement({ Pay: OldParcel.wait("Pay", { Go: ({ to }) => to.Done() }) })),
  new: Durable.layer(
    NewParcel.implement({ Pay: ({ to }) => to.Pack(), Pack: NewParcel.wait("Pack", { Go: ({ to }) => to.Done() }) })
  )
}

/** A quiet worker of a release, with a journal of its own. */
export const workerOf = <E>(release: keyof typeof releases, journal: Layer.Layer<Durable.Journal, E>) => {
  const worker: Layer.Layer<never, never, Durable.Journal> = releases[release]
  return Layer.provide(worker, [journal, Logger.layer([])])
}

/** Calls `onUnblock` whenever the journal's user unblocks a run. */
export const reportingUnblocks = (onUnblock: () => void) =>
  Layer.effect(
    Durable.Journal,
    Effect.map(Effect.service(Durable.Journal), (journal) => ({
      ...journal,
      revise: (...args: Parameters<typeof journal.revise>) =>
        Effect.tap(journal.revise(...args), (isRevised) => Effect.sync(() => isRevised && onUnblock()))
    }))
  )
