/** A Worker that sends each request's command to its Durable Object, which has the job's worker. */
import { Effect, Layer } from "effect"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { client, execute, worker } from "./job.ts"

export class Jobs extends ObjectJournal.make(() => worker) {
  /** Only the object itself may resume its fibers. */
  finish(): Promise<string> {
    // The cast is sound because this command uses no client.
    return Effect.runPromise(execute("finish") as Effect.Effect<string>)
  }
}

export default {
  async fetch(request: Request, { JOBS }: { readonly JOBS: { getByName(name: string): Jobs } }): Promise<Response> {
    const command = await request.text()
    if (command === "finish") return new Response(await JOBS.getByName("jobs").finish())
    const executing = Effect.provide(execute(command), Layer.provide(client, ObjectJournal.layer(JOBS, "jobs")))
    return new Response(await Effect.runPromise(executing).catch(String))
  }
}
