/** Tests the connection example over real loopback sockets. Its clock moves only when a test moves it. */
import { expect, it } from "@effect/vitest"
import { Effect, Queue, Stream } from "effect"
import { TestClock } from "effect/testing"
import { connect } from "../../examples/connection/connection.ts"
import { healthy, serve } from "../../examples/connection/server.ts"
import type { Address } from "../../examples/connection/socket.ts"

const expectNext = <E>(lines: Queue.Dequeue<string, E>, ...expected: ReadonlyArray<string>) =>
  Effect.forEach(expected, (line) => Effect.map(Queue.take(lines), (next) => expect(next).toBe(line)))

const connectTo = Effect.fnUntraced(function* (...servers: ReadonlyArray<{ readonly address: Address }>) {
  const { close, status } = yield* connect(servers.map(({ address }) => address))
  return { close, status: yield* Stream.toQueue(status, { capacity: "unbounded" }) }
})

const greeting = ({ address }: { readonly address: Address }) => `greeting port ${address.port}`

it.effect("the first server to answer wins, and only its socket stays open for the heartbeats", () =>
  Effect.gen(function* () {
    const [silent, server, spare] = yield* Effect.all([serve({}), serve(healthy), serve(healthy)])
    const { close, status } = yield* connectTo(silent, server, spare)
    yield* expectNext(silent.received, "open")
    yield* TestClock.adjust("250 millis")
    yield* expectNext(status, greeting(server), "connected")
    yield* expectNext(silent.received, "close")

    yield* TestClock.adjust("1 second")
    yield* expectNext(server.received, "open", "HELLO", "PING")
    yield* TestClock.adjust("1 second")
    yield* expectNext(server.received, "PING")

    yield* close
    yield* expectNext(status, "closed")
    yield* expectNext(server.received, "close")
    expect(yield* Queue.size(spare.received)).toBe(0)
  })
)

it.effect("a failed attempt starts the next one without a wait", () =>
  Effect.gen(function* () {
    const [busy, server] = yield* Effect.all([serve({ open: "BUSY" }), serve(healthy)])
    const { status } = yield* connectTo(busy, server)
    yield* expectNext(status, greeting(server), "connected")
    yield* expectNext(busy.received, "open", "close")
  })
)

it.effect("the connection waits if every attempt fails, and can be closed meanwhile", () =>
  Effect.gen(function* () {
    const { close, status } = yield* connectTo(yield* serve({ open: "BUSY" }))
    yield* expectNext(status, "offline: no server answered")
    yield* close
    yield* expectNext(status, "closed")
  })
)

it.effect("a rejected handshake closes the socket before the wait", () =>
  Effect.gen(function* () {
    const server = yield* serve({ ...healthy, HELLO: "DENIED" })
    const { status } = yield* connectTo(server)
    yield* expectNext(status, greeting(server), "offline: expected WELCOME, but got DENIED")
    yield* expectNext(server.received, "open", "HELLO", "close")
  })
)

it.effect("the connection goes offline if its heartbeats get no answer", () =>
  Effect.gen(function* () {
    const server = yield* serve({ open: "READY", HELLO: "WELCOME" })
    const { status } = yield* connectTo(server)
    yield* expectNext(status, greeting(server), "connected")
    yield* TestClock.adjust("3 seconds")
    yield* expectNext(status, "offline: the peer is silent")
  })
)

it.effect("the connection reconnects after the server hangs up, and closes with its scope", () =>
  Effect.gen(function* () {
    const server = yield* serve(healthy)
    yield* Effect.gen(function* () {
      const { status } = yield* connectTo(server)
      yield* expectNext(status, greeting(server), "connected")
      yield* server.hangUp
      yield* expectNext(status, "offline: the peer hung up")
      yield* expectNext(server.received, "open", "HELLO", "close")
      yield* TestClock.adjust("1 second")
      yield* expectNext(status, "reconnecting", greeting(server), "connected")
    }).pipe(Effect.scoped)
    yield* expectNext(server.received, "open", "HELLO", "close")
  })
)
