/** Jest executes a test in a context with its own `Error` and `Date`, while Node's modules throw and return those of the process. */
import { createRequire } from "node:module"
import { runInNewContext } from "node:vm"
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { newFolder } from "../durable/files.ts"
import { bundle } from "./bundle.ts"
import type * as underJest from "./underJest.ts"

const timers = { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate, queueMicrotask }
const ofNode = { ...timers, process, performance, console, crypto, AbortController, TextDecoder, TextEncoder, URL }

it.live("errors and dates of Node's modules are recognised in another context", () =>
  Effect.gen(function* () {
    const code = yield* Effect.promise(() => bundle("underJest.ts", "cjs"))
    const context = { ...ofNode, exports: {}, require: createRequire(import.meta.url) }
    const { observe }: typeof underJest = runInNewContext(`${code}\nexports`, context)
    const folder = yield* newFolder
    expect(yield* Effect.promise(() => observe(folder))).toEqual({
      isForeign: true,
      twice: expect.stringMatching(/Constraint|Unique/),
      text: expect.stringContaining("is not a SQLite database"),
      noFolder: expect.stringContaining("does not exist: create it"),
      link: expect.stringMatching(/target\.db$/)
    })
  })
)
