/** The CLI resolves paths by the rules of its operating system. Here `path.win32` stands in for Windows. */
import { syncBuiltinESMExports } from "node:module"
import path from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { Primitive } from "effect/cli"
import * as platform from "../../src/operate/cli/platform.ts"

/** Node's module loader uses these functions too, so they are only replaced while the Layer is built. */
const servicesOnWindows = Effect.acquireUseRelease(
  Effect.sync(() => {
    const original = { isAbsolute: path.isAbsolute, resolve: path.resolve }
    const resolve = (file: string) => path.win32.resolve("C:\\Users\\me\\shop", file)
    Object.assign(path, { isAbsolute: path.win32.isAbsolute, resolve })
    syncBuiltinESMExports()
    return original
  }),
  () => Layer.build(platform.layer),
  (original) =>
    Effect.sync(() => {
      Object.assign(path, original)
      syncBuiltinESMExports()
    })
)

it.effect.each([
  ["..\\orders.db", "C:\\Users\\me\\orders.db"],
  ["../orders.db", "C:\\Users\\me\\orders.db"],
  ["D:\\data\\orders.db", "D:\\data\\orders.db"],
  ["\\\\server\\share\\orders.db", "\\\\server\\share\\orders.db"]
] as const)(
  "on Windows, the CLI resolves a path argument to an absolute Windows path (argument: %s)",
  ([given, meant]) =>
    Effect.gen(function* () {
      const services = yield* servicesOnWindows
      expect(yield* Effect.provideContext(Primitive.Path("either").parse(given), services)).toBe(meant)
    })
)
