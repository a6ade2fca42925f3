/** Release 0.6.0 undid calls that a guard had rejected. Skipping that undo must change no key when a run changes builds. */
import { mkdtempSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import { afterAll, expect, it } from "vitest"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { Journal } from "../../src/durable/journal/Journal.ts"
import { extract } from "../support/commits.ts"
import { keepUp, passing } from "../support/processes.ts"

const folder = mkdtempSync(join(tmpdir(), "sluice-release-"))
afterAll(() => rmSync(folder, { recursive: true }))
extract("3984def6", ["src", "package.json"], folder)
symlinkSync(join(import.meta.dirname, "../../node_modules"), join(folder, "node_modules"))
const load = (path: string) => import(join(folder, "src", path, "index.ts"))

const current = { Workflow, Durable, Guard }
type Build = typeof current
const old: Build = { Workflow: (await load("")).Workflow, Durable: await load("durable"), Guard: await load("guard") }

const application = ({ Durable, Guard, Workflow }: Build, retries: number, ledger: Array<string>) => {
  const send = (request: string, key: string) =>
    Effect.sync(() => void ledger.push(`${request} ${key.split("/").at(-1)}`))
  class Booking extends Workflow.durable("Booking", { timeout: "1 day" })
    .state("Hold", Schema.Void, ["Done"])
    .exit("Done")
    .start("Hold") {}
  const Hold = Booking.task("Hold", ({ run, to }) => Effect.as(send("hold", run.idempotencyKey), to.Done()))
    .guard(Guard.circuitBreaker({ key: "hotel" }))
    .undo(({ run }) => send("release", run.workKey))
    .retry({ times: retries, delay: "10 minutes" })
    .catch(({ run, to }) => Effect.as(send("sorry", run.idempotencyKey), to.Done()))
  return {
    start: Effect.provide(Durable.start(Booking, undefined), Durable.client(Booking)),
    worker: Durable.layer(Booking.implement({ Hold }))
  }
}

/** `first` executes the run until it crashes at the write boundary `crashAt`. The breaker is open for five minutes. */
const handOver = (first: Build, second: Build, retries: number, crashAt: number) =>
  Effect.gen(function* () {
    const ledger: Array<string> = []
    const memory = new MemoryDatabase()
    const guards = Guard.layer({ failures: 1, openDuration: "5 minutes" })
    let boundaries = 0
    yield* Effect.exit(Effect.provide(Guard.circuitBreaker({ key: "hotel" })(Effect.fail("down")), guards))
    yield* Effect.provideService(application(first, retries, ledger).start, Journal, make(memory))
    const worker = Layer.suspend(() => application(boundaries > crashAt ? second : first, retries, ledger).worker)
    yield* keepUp(memory, Layer.provide(worker, guards), undefined, () => boundaries++ === crashAt)
    yield* Effect.sleep("1 hour")
    return { boundaries, requests: ledger.filter((line) => !line.startsWith("release")) }
  }).pipe(Effect.scoped, passing, Effect.provide(Logger.layer([])), Effect.runPromise)

it.each([
  ["catch", 0, "sorry 0.2"],
  ["retry", 1, "hold 0.2"]
])("the %s after a rejected call keeps its 0.6.0 key across a handover at any write", async (_, retries, request) => {
  const { boundaries, requests } = await handOver(current, current, retries, Infinity)
  expect(requests).toEqual([request])
  for (let crashAt = 0; crashAt <= boundaries; crashAt++) {
    const expected = await handOver(old, old, retries, crashAt)
    expect(new Set(expected.requests).size).toBe(1)
    expect(await handOver(old, current, retries, crashAt)).toEqual(expected)
    expect(await handOver(current, old, retries, crashAt)).toEqual(expected)
  }
})
