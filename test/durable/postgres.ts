/** Helpers for tests that need a PostgreSQL server and journals on that server. */
import { once } from "node:events"
import { type AddressInfo, connect as connectTo, createServer, type Socket } from "node:net"
import { PgClient } from "@effect/sql-pg"
import { Context, Deferred, Effect, Layer, Redacted } from "effect"
import * as PostgresJournal from "sluice/durable/postgres"
import type { PostgresOptions } from "sluice/types"
import { afterAll, beforeAll } from "vitest"
import { quoteIdentifier, quoteLiteral } from "../../src/durable/backends/postgres/quoting.ts"
import { Journal } from "../../src/durable/journal/Journal.ts"
import type { Open } from "./kinds.ts"
import { startServer } from "./server.ts"
import { until } from "./until.ts"

export { until }

/** Starts a server before the tests of the current file, and stops it after them. */
export const serverOfTests = () => {
  let running: Awaited<ReturnType<typeof startServer>> | undefined
  beforeAll(async () => {
    running = await startServer()
  })
  afterAll(() => running?.end())
  return () => running!
}

/** Creates a PostgreSQL client, as an application would. */
export const connect = (url: string) =>
  Effect.map(Layer.build(PgClient.layer({ url: Redacted.make(url) })), (services) =>
    Context.get(services, PgClient.PgClient)
  )

/** Opens the journal in a schema. */
export const openWith = (client: PgClient.PgClient, options: PostgresOptions) =>
  Layer.build(PostgresJournal.layer(options)).pipe(
    Effect.map((services) => Context.get(services, Journal)),
    Effect.provideService(PgClient.PgClient, client)
  )

/** Opens the journal with a client of its own, as another process would. */
export const openIn = (url: string, options: PostgresOptions) =>
  Effect.flatMap(connect(url), (client) => openWith(client, options))

let schemas = 0

/**
 * Returns an unused schema name. The name contains special characters, so any statement that forgets to quote it fails.
 */
export const newSchema = (): string => `Sluice's "runs".${process.pid}-${++schemas}`

/** Creates an empty PostgreSQL journal. See `kinds.ts` for the other backends. */
export const postgresJournal = (url: () => string) =>
  Effect.sync((): Open => {
    const schema = newSchema()
    return Effect.suspend(() => Effect.orDie(openIn(url(), { schema })))
  })

/**
 * Waits until a server process other than `before` holds a worker's advisory lock, and returns the pid of that server
 * process.
 */
export const holderOf = (client: PgClient.PgClient, schema: string, lock: number, before?: number) => {
  const processes = quoteLiteral(`${quoteIdentifier(schema)}.sluice_process`)
  const holders = client.unsafe<{ pid: number }>(
    `select pid from pg_locks where locktype = 'advisory' and classid = ${processes}::regclass and objid::integer = ${lock}
      and mode = 'ExclusiveLock' and granted`
  )
  return Effect.map(
    until(holders, ([holder]) => holder !== undefined && holder.pid !== before),
    ([holder]) => holder!.pid
  )
}

const readyForQuery = "Z\0\0\0\x05I"

/** Sends what a corked connection has buffered, and waits until the server has ended the transaction. */
const deliver = (server: Socket): Effect.Effect<string> =>
  Effect.callback((resume) => {
    let response = ""
    server.on("data", (data) => {
      response += data.toString("latin1")
      if (response.endsWith(readyForQuery)) resume(Effect.succeed(response))
    })
    server.resume().uncork()
  })

/**
 * A proxy that simulates network faults between a client and the server. `forget` closes all connections on the
 * client's side only, and `drop` silences them without notifying either side. New connections still work.
 *
 * `loseAnswerTo` discards the response to the next message that contains a given string, after the server has executed
 * that message.
 */
export const forgetfulNetwork = (url: string) =>
  Effect.gen(function* () {
    const sockets = new Set<Socket>()
    const clients = new Set<Socket>()
    let fatal = { text: "", left: 0 }
    let unanswered: string | undefined
    let awaited: { readonly text: string; readonly sent: () => void } | undefined
    let late: { readonly text: string; readonly by: number } | undefined
    let toHold: { readonly text: string; readonly onHeld: (deliver: Effect.Effect<string>) => void } | undefined
    const { hostname, port } = new URL(url)
    const network = createServer((client) => {
      const server = connectTo(Number(port), hostname)
      for (const socket of [client, server]) {
        sockets.add(socket)
        socket.on("error", () => {}).on("close", () => sockets.delete(socket))
      }
      clients.add(client)
      client.on("close", () => clients.delete(client))
      client.on("data", (data) => {
        if (late === undefined || !data.includes(late.text)) return
        server.cork()
        setTimeout(() => server.uncork(), late.by)
        late = undefined
      })
      client.on("data", (data) => {
        if (toHold === undefined || !data.includes(toHold.text)) return
        server.cork()
        server.unpipe(client)
        client.destroy()
        toHold.onHeld(deliver(server))
        toHold = undefined
      })
      client.pipe(server, { end: false })
      server.pipe(client)
      client.on("data", (data) => {
        if (awaited !== undefined && data.includes(awaited.text)) awaited.sent()
        if (unanswered !== undefined && data.includes(unanswered)) {
          unanswered = undefined
          for (const socket of [client, server]) socket.unpipe().pause()
        }
        if (fatal.left === 0 || !data.includes(fatal.text)) return
        fatal.left--
        server.unpipe(client)
        server.once("data", () => client.destroy()).resume()
      })
    })
    yield* Effect.promise(() => once(network.listen(0, "localhost"), "listening"))
    yield* Effect.addFinalizer(() =>
      Effect.promise(async () => {
        for (const socket of sockets) socket.destroy()
        network.close()
        await once(network, "close")
      })
    )
    const through = new URL(url)
    // The cast is sound because a server that listens on a TCP port always has an `AddressInfo`.
    through.port = String((network.address() as AddressInfo).port)
    const forget = Effect.sync(() => {
      for (const client of clients) client.destroy()
    })
    const drop = Effect.sync(() => {
      for (const socket of sockets) socket.unpipe().pause()
    })
    const loseAnswerTo = (text: string, times = 1) =>
      Effect.sync(() => {
        fatal = { text, left: times }
      })
    /** Silences the next connection that sends `text`, before the response arrives. */
    const dropAt = (text: string) =>
      Effect.sync(() => {
        unanswered = text
      })
    /** Waits until a client sends `text`, and resumes before the response arrives. */
    const whenSent = (text: string) =>
      Effect.callback<void>((resume) => {
        awaited = { text, sent: () => resume(Effect.void) }
      })
    /** Delays the next message that contains `text` by the given number of milliseconds. */
    const delay = (text: string, by: number) =>
      Effect.sync(() => {
        late = { text, by }
      })
    /**
     * Breaks the next connection that sends `text`, and keeps that message from the server. Returns an Effect that
     * delivers the message after all, and returns the server's response.
     */
    const holdBack = (text: string) =>
      Effect.sync(() => {
        const held = Deferred.makeUnsafe<Effect.Effect<string>>()
        toHold = { text, onHeld: (deliver) => Deferred.doneUnsafe(held, Effect.succeed(deliver)) }
        return Effect.flatten(Deferred.await(held))
      })
    return { url: through.href, forget, drop, dropAt, holdBack, loseAnswerTo, whenSent, delay }
  })
