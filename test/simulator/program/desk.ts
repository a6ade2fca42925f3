/**
 * A separate workflow whose runs are only started by signals. Each run handles up to two `Letter` signals, and then
 * handles none for a short time before it ends.
 */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { World } from "../world/World.ts"

const Letters = Schema.Array(Schema.Int)

export const deskTimeoutMillis = 86_400_000

export const defineDesk = (world: World) =>
  class extends Workflow.durable(`Desk${world.suffix}` as "Desk", { timeout: deskTimeoutMillis })
    .signal("Letter", Schema.Int)
    .state("Open", Schema.Void, ["Collect"])
    .state("Collect", Schema.Int, ["File"])
    .state("File", Letters, ["Filed"])
    .exit("Filed", Letters)
    .start("Open") {}

export const deskLayer = (world: World) => {
  const Desk = defineDesk(world)
  const desk = Desk.implement({
    Open: Desk.wait("Open", { Letter: ({ signal, to }) => to.Collect(signal) }),
    Collect: Desk.wait("Collect", { Letter: ({ payload, signal, to }) => to.File([payload, signal]) }).after(
      "500 millis",
      ({ payload, to }) => to.File([payload])
    ),
    File: ({ payload, to }) => Effect.as(Effect.sleep(300), to.Filed(payload))
  })
  return Durable.layer(desk, { shutdownTimeout: world.life.grace })
}
