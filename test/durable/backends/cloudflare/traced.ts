/**
 * A Worker with `nodejs_compat` whose Durable Object wraps its alarm in an `AsyncLocalStorage`, as error trackers do.
 * The Worker reuses one client across requests.
 */
import { AsyncLocalStorage } from "node:async_hooks"
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import * as MemoryJournal from "sluice/durable/memory"
import { open, type Runs, work } from "sluice/promise"

const trace = new AsyncLocalStorage<string>()

class Probe extends Workflow.durable("Probe", { timeout: Infinity })
  .signal("Ask", Schema.String, { reply: Schema.String })
  .state("Look", Schema.Void, ["Hold"])
  .state("Hold", Schema.String, ["Done"])
  .exit("Done")
  .start("Look") {}

const probe = Probe.implement({
  Look: ({ to }) => to.Hold(trace.getStore() ?? "none"),
  Hold: Probe.wait("Hold", { Ask: ({ payload, signal, to }) => to.Done().reply(`${signal}: ${payload}`) })
})

export class Probes extends ObjectJournal.make(() => Durable.layer(probe)) {
  override alarm(info?: { isRetry: boolean }) {
    return trace.run("alarm", () => super.alarm(info))
  }
}

const inRequest = async () => {
  const journal = MemoryJournal.layer
  const probes = await open.client(Probe, { journal })
  const id = await probes.start(undefined)
  await trace.run("request", () => work(probe, { journal }))
  return (await probes.wait(id, { until: "Hold" }).finally(() => probes.close())).payload
}

let kept: Runs<typeof Probe> | undefined

export default {
  async fetch(request: Request, env: { readonly PROBES: { getByName(name: string): unknown } }) {
    const id = new URL(request.url).pathname.slice(1)
    if (id === "work") return Response.json(await inRequest())
    kept ??= await open.client(Probe, { journal: ObjectJournal.layer(env.PROBES, "acme") })
    for await (const { state } of kept.follow(await kept.start(undefined, { id }))) if (state === "Hold") break
    return Response.json(await kept.signal(id, { signal: "Ask", payload: id }))
  }
}
