/** Rejects mistakes in the deprecated `X.layer`, which checks its handlers and options itself. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import { Import } from "../right/purchase.ts"
import { Fetch, Parse, Salvage } from "../right/sharing.ts"

const handlers = { Fetch, Parse, Salvage }
const fallBack = ({ error, to }: Workflow.CatchContext<typeof Import, "*", { readonly _tag: string }>) =>
  error._tag === "Offline" ? to.Broken("") : to.Salvage({ state: "", reason: "" })

export const valid = Import.layer(handlers, { policy: (step) => step.catch(fallBack) })

export const noPolicy = Import.layer(handlers) // expect: "no policy goes to the fallback 'Salvage'", "'Broken'"
export const otherOptions = Import.layer(handlers, { rollback: () => false }) // expect: 'policy'
// expect: "'StateTimeout'"
export const errorOfPolicy = Import.layer(handlers, { policy: (step) => step.catch(fallBack).timeout("1 second") })

class Simple extends Workflow.define("Simple")
  .state("Begin", Schema.Void, ["End"])
  .exit("End", Schema.Void)
  .start("Begin") {}

const Begin = Simple.task("Begin", ({ to }) => to.End()).compensate({ End: () => Effect.void })

export const noHandler = Simple.layer({}) // expect: 'Begin'
export const undeclaredError = Simple.layer({ Begin }) // expect: "'Begin'", "'CompensationFailed'"
