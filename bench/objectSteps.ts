/**
 * The Cloudflare Worker that `objects.ts` measures. `/10/200` executes 10 concurrent runs of 200 empty steps. With
 * `?hasty`, the Durable Object never yields to the runtime.
 */
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type ObjectStorage, openStorage } from "../src/durable/backends/cloudflare/storage.ts"
import { yieldToRuntime } from "../src/durable/backends/cloudflare/yieldToRuntime.ts"

class Count extends Workflow.durable("Count", { timeout: Infinity })
  .state("Step", Schema.Int, ["Step", "Done"])
  .exit("Done")
  .start("Step") {}

const count = Count.implement({ Step: ({ payload, to }) => (payload === 1 ? to.Done() : to.Step(payload - 1)) })

export class Steps {
  private readonly storage: ObjectStorage

  constructor({ storage }: { readonly storage: ObjectStorage }) {
    this.storage = storage
  }

  async fetch({ url }: Request): Promise<Response> {
    const { pathname, searchParams } = new URL(url)
    const [, runs, steps] = pathname.split("/").map(Number)
    const { journal } = openStorage(this.storage)
    const used = Layer.succeed(
      Durable.Journal,
      searchParams.has("hasty") ? journal : yieldToRuntime(journal, this.storage)
    )
    const one = Effect.flatMap(Durable.start(Count, steps!), (id) => Durable.wait(Count, id))
    const all = Effect.replicateEffect(one, runs!, { concurrency: "unbounded" })
    await Effect.runPromise(Effect.provide(all, Layer.provide(Durable.layer(count), used)))
    return new Response()
  }
}

export default {
  fetch: (request: Request, env: { readonly STEPS: { getByName(name: string): Steps } }) =>
    env.STEPS.getByName(crypto.randomUUID()).fetch(request)
}
