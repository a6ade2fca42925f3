/**
 * Jest runs each test in a VM context with its own `Error` and `Date` classes, while Node's built-in modules throw and
 * return instances of the main context's classes.
 */
import { createRequire } from "node:module"
import { runInNewContext } from "node:vm"
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { newFolder } from "../durable/files.ts"
import { bundle } from "./bundle.ts"
import type * as underJest from "./underJest.ts"

const timers = { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate, queueMicrotask }
const nodeGlobals = { ...timers, process, performance, console, crypto, AbortController, TextDecoder, TextEncoder, URL }

it.live(
  "in a separate VM context like Jest's, the SQLite journal recognises errors and dates from Node's built-in modules",
  () =>
    Effect.gen(function* () {
      const code = yield* Effect.promise(() => bundle("underJest.ts", "cjs"))
      const context = { ...nodeGlobals, exports: {}, require: createRequire(import.meta.url) }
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
