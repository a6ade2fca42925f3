/** A rolling deploy adds a state, with real processes on PostgreSQL. The old process is nearer to the database. */
import { fork } from "node:child_process"
import { once } from "node:events"
import { type AddressInfo, connect, createServer, type Socket } from "node:net"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import { kill, whileAlive } from "../../support/children.ts"
import { connect as connectClient, newSchema, serverOfTests, until } from "../postgres.ts"
import { NewParcel } from "./addedState.ts"

const server = serverOfTests()

/** Returns the URL of a proxy that delays each direction. */
const delayedBy = Effect.fnUntraced(function* (millis: number, url: string) {
  const { hostname, port } = new URL(url)
  const forward = (from: Socket, to: Socket) =>
    from
      .on("data", (data) => setTimeout(() => to.write(data), millis))
      .on("close", () => setTimeout(() => to.destroy(), millis))
      .on("error", () => {})
  const proxy = createServer({ noDelay: true }, (client) => {
    const database = connect({ port: Number(port), host: hostname, noDelay: true })
    forward(client, database)
    forward(database, client)
  })
  yield* Effect.promise(() => once(proxy.listen(0, "localhost"), "listening"))
  yield* Effect.addFinalizer(() => Effect.promise(() => once(proxy.close(), "close")))
  // The cast is sound because a server that listens on a TCP port always has an `AddressInfo`.
  return Object.assign(new URL(url), { port: String((proxy.address() as AddressInfo).port) }).href
})

/** Starts a worker process, and returns a function that counts the runs that it has unblocked. */
const startProcess = Effect.fnUntraced(function* (release: "old" | "new", url: string, schema: string) {
  const child = fork(join(import.meta.dirname, "addedStateProcess.ts"), [release, url, schema], {
    execArgv: ["--import", join(import.meta.dirname, "../../support/register.mjs")]
  })
  yield* Effect.addFinalizer(() => Effect.promise(() => kill(child)))
  let unblocks = 0
  child.on("message", (message) => message === "unblocked" && unblocks++)
  yield* Effect.promise(() => whileAlive(child, once(child, "message")))
  return () => unblocks
})

it.live("runs in a new state handle their signals, although the old process wins every race to claim them", () => {
  const [{ url }, schema] = [server(), newSchema()]
  const ids = Array.from({ length: 20 }, (_, n) => `p${n}`)
  const runs = Durable.list(NewParcel)
  return Effect.gen(function* () {
    const countUnblocks = yield* startProcess("new", yield* delayedBy(5, url), schema)
    for (const id of ids) yield* Durable.start(NewParcel, undefined, { id })
    yield* until(runs, (all) => all.every(({ state, status }) => state === "Pack" && status === "waiting"))
    yield* startProcess("old", url, schema)
    const processes = (yield* connectClient(url)).unsafe(`select from ${quoteIdentifier(schema)}.sluice_process`)
    yield* until(processes, ({ length }) => length === 2)

    for (const id of ids) yield* Effect.delay(Durable.signal(NewParcel, id, { signal: "Go" }), 50)
    yield* until(runs, (all) => all.every(({ status }) => status === "done"))
    expect(countUnblocks()).toBeGreaterThan(0)
    expect(countUnblocks()).toBeLessThan(10 * ids.length)
  }).pipe(
    Effect.scoped,
    Effect.provide(Layer.provide(Durable.client(NewParcel), PostgresJournal.layer({ url, schema })))
  )
})
