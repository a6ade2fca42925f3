/** A script that waits for a run in another process stays alive until the wait ends, and then exits. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { afterAll } from "vitest"
import { execute } from "../../support/children.ts"
import { serverOfTests } from "../postgres.ts"
import { journalAt, Order, ways } from "./script.ts"

const server = serverOfTests()
const folder = mkdtempSync(join(tmpdir(), "sluice-script-"))
afterAll(() => rmSync(folder, { recursive: true }))

const order = Order.implement({
  // During this delay, only the wait keeps the script's process alive.
  Pack: ({ payload, to }) => Effect.delay(Effect.succeed(payload === "request" ? to.Quote() : to.Done()), 300),
  Quote: Order.wait("Quote", { Price: ({ to }) => to.Done().reply(5) })
})

const script = [
  "--import",
  join(import.meta.dirname, "../../support/register.mjs"),
  join(import.meta.dirname, "script.ts")
]

it.live.each(["a file", "a server"])(
  "a script stays alive until another process finishes the run that the script is waiting for (location of the journal: %s)",
  (kind) => {
    const place = kind === "a file" ? join(folder, "runs.db") : server().url
    return Effect.gen(function* () {
      for (const way of Object.keys(ways))
        expect([way, yield* Effect.promise(() => execute(process.execPath, [...script, way, place]))]).toEqual([
          way,
          "over\n"
        ])
    }).pipe(Effect.provide(Layer.provide(Durable.layer(order), journalAt(place))))
  }
)
