/** A Worker whose object leaves or continues runs in its storage. It sets no alarm, so the runs work only where a situation says so. */
import { Effect, Scope } from "effect"
import * as Durable from "sluice/durable"
import { type ObjectStorage, openStorage } from "../../../src/durable/backends/cloudflare/storage.ts"
import { yieldToRuntime } from "../../../src/durable/backends/cloudflare/yieldToRuntime.ts"
import { continuedBy, quietly } from "./continued.ts"
import { readEveryRun } from "./inFlight/play.ts"
import { finishWithoutSql } from "./inFlight/workflows.ts"
import * as marks from "./marks/runs.ts"
import * as records from "./records/runs.ts"
import * as situations from "./situations/runs.ts"

const folders: Readonly<Record<string, Pick<typeof situations, "leave">>> = { marks, records, situations }

const methodsOf = (storage: ObjectStorage) => {
  // Nothing closes the scope: the process is killed.
  const run = (program: Effect.Effect<unknown, unknown, Durable.Journal | Scope.Scope>) =>
    program.pipe(
      Effect.provideService(Durable.Journal, yieldToRuntime(openStorage(storage).journal, storage)),
      Scope.provide(Scope.makeUnsafe()),
      Effect.runPromise
    )
  return {
    query: (text: string) => storage.sql.exec(text).toArray(),
    leave: (folder: string) => run(folders[folder]!.leave),
    continueMarks: (format: string) => run(continuedBy(marks.resume(Number(format)))),
    readEveryRun: () => run(readEveryRun),
    finishInFlight: () => run(quietly(finishWithoutSql())),
    outcomeOf: (name: string) => run(situations.outcomeOf(name)),
    outcomeOfRecord: (name: string) => run(records.outcomeOf(name))
  }
}

export type Method = keyof ReturnType<typeof methodsOf>

export class Runs {
  readonly #storage: ObjectStorage

  constructor(state: { readonly storage: ObjectStorage }) {
    this.#storage = state.storage
  }

  async fetch(request: Request) {
    const [method, given]: [Method, string] = JSON.parse(await request.text())
    return Response.json((await methodsOf(this.#storage)[method](given)) ?? null)
  }
}

export default {
  fetch: (request: Request, env: { readonly RUNS: { getByName(name: string): Runs } }) =>
    env.RUNS.getByName("runs").fetch(request)
}
