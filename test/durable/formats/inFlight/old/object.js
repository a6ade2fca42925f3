/** A Worker whose object plays a phase, or executes a query. */
import { Effect, Scope } from "effect"
import * as Durable from "sluice/durable"
import { openStorage } from "../../../../../src/durable/backends/cloudflare/storage.ts"
import { yieldToRuntime } from "../../../../../src/durable/backends/cloudflare/yieldToRuntime.ts"
import { playPhase } from "./phase.js"

export class Runs {
  constructor({ storage }) {
    this.storage = storage
  }

  async fetch(request) {
    const [{ storage }, text] = [this, await request.text()]
    if (text.startsWith("select")) return Response.json(storage.sql.exec(text).toArray())
    const playing = playPhase(text, false).pipe(
      Effect.provideService(Durable.Journal, yieldToRuntime(openStorage(storage).journal, storage)),
      Scope.provide(Scope.makeUnsafe())
    )
    return Response.json(await Effect.runPromise(playing))
  }
}

export default { fetch: (request, env) => env.RUNS.getByName("runs").fetch(request) }
