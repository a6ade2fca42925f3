/** Runs the demonstration: `node examples/connection/main.ts`. One server never answers, and the other hangs up once. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Stream } from "effect"
import { connect } from "./connection.ts"
import { healthy, serve } from "./server.ts"

const program = Effect.gen(function* () {
  const silent = yield* serve({})
  const server = yield* serve(healthy)
  const { close, status } = yield* connect([silent.address, server.address])
  yield* status.pipe(
    Stream.tap((line) => Console.log(line)),
    Stream.filter((line) => line === "connected"),
    Stream.zipWithIndex,
    Stream.runForEach(([, index]) => Effect.delay(index === 0 ? server.hangUp : close, "1500 millis"))
  )
})

NodeRuntime.runMain(Effect.scoped(program))
