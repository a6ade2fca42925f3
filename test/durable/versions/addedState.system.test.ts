/** A rolling deploy adds a state, with real processes on PostgreSQL. The old process is nearer to the database. */
import { fork } from "node:child_process"
import { once } from "node:events"
import { type AddressInfo, connect, createServer, type Socket } from "node:net"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { kill, whileAlive } from "../../support/children.ts"
import { newSchema, serverOfTests, until } from "../postgres.ts"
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

/** Starts a worker process, and counts the runs that it unblocks. */
const startProcess = Effect.fnUntraced(function* (release: "old" | "new", url: string, schema: string) {
  const child = fork(join(import.meta.dirname, "addedStateProcess.ts"), [release, url, schema], {
    execArgv: ["--import", join(import.meta.dirname, "../../support/register.mjs")]
  })
  yield* Effect.addFinalizer(() => Effect.promise(() => kill(child)))
  let unblocks = 0
  child.on("message", (message) => message === "unblocked" && unblocks++)
  const nextMessage = Effect.promise(() => whileAlive(child, once(child, "message")))
  yield* nextMessage
  return {
    countUnblocks: () => unblocks,
    holdClaims: Effect.sync(() => child.send("hold")).pipe(Effect.andThen(nextMessage)),
    resumeClaims: Effect.sync(() => child.send("resume"))
  }
})

it.live("runs in a new state handle their signals, although the old process claims them sooner", () => {
  const [{ url }, schema] = [server(), newSchema()]
  const ids = Array.from({ length: 20 }, (_, n) => `p${n}`)
  const runs = Durable.list(NewParcel)
  // This process also hosts the proxy, whose delay would grow if we polled without a pause.
  const areDone = Effect.map(Effect.delay(runs, 250), (all) => all.every(({ status }) => status === "done"))
  return Effect.gen(function* () {
    const { countUnblocks, holdClaims, resumeClaims } = yield* startProcess("new", yield* delayedBy(5, url), schema)
    for (const id of ids) yield* Durable.start(NewParcel, undefined, { id })
    yield* until(runs, (all) => all.every(({ state, status }) => state === "Pack" && status === "waiting"))
    // The old process wakes the runs when it starts. On a busy machine, the new process could claim them all despite
    // the proxy's delay, and then none would be blocked.
    yield* holdClaims
    yield* startProcess("old", url, schema)
    yield* until(runs, (all) => all.every(({ status }) => status === "blocked"))
    yield* resumeClaims

    for (const id of ids) yield* Effect.delay(Durable.signal(NewParcel, id, { signal: "Go" }), 50)
    // Runs are unblocked one at a time, which is slow on a busy machine. So the time limit of `until` restarts after
    // each unblock. If the processes keep blocking and unblocking a run, the limit on the count fails the test.
    for (let isDone = false; !isDone;) {
      const before = countUnblocks()
      isDone = yield* until(areDone, (answer) => answer || countUnblocks() > before)
      expect(countUnblocks()).toBeLessThan(10 * ids.length)
    }
    expect(countUnblocks()).toBeGreaterThan(0)
  }).pipe(
    Effect.scoped,
    Effect.provide(Layer.provide(Durable.client(NewParcel), PostgresJournal.layer({ url, schema })))
  )
})
