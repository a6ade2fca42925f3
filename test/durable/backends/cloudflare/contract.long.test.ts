/** Runs the contract tests that every journal must pass inside a Durable Object in workerd. */
import { join } from "node:path"
import { afterAll, describe, expect, it } from "vitest"
import { startWorkerd } from "../../../support/workerd.ts"
import * as kit from "./contractKit.ts"

/** Contract tests that do not apply to a Durable Object. */
const excused = [
  // Cloudflare runs only one instance of an object at a time, so a new instance has no predecessor to wait for.
  "own > a new process waits for the previous one to exit, and then finds its unfinished runs due",
  // An object always has a worker, because its alarm starts one.
  "`hasWorkers` reports whether any process is executing runs"
]

/** Tests that need two live processes. An object never has two live instances, so a Worker plays the second process. */
const withWorker = [
  "awaitEnd > a caller wakes when the run ends, even if the run ends in another process",
  "own > every worker in a process is notified when another process writes to the journal"
]

const workerd = await startWorkerd({
  entry: join(import.meta.dirname, "contractWorker.ts"),
  objects: { CASES: "Case" },
  replace: { "@effect/vitest": join(import.meta.dirname, "contractKit.ts") }
})
afterAll(workerd.stop)

const names: ReadonlyArray<string> = await (await workerd.fetch("/")).json()
const withoutKind = (name: string) => name.replace(/^.*? > /, "")
const applies = (name: string) =>
  !excused.includes(withoutKind(name)) && name.startsWith("with a Worker") === withWorker.includes(withoutKind(name))

describe("the journal of a Durable Object", () => {
  for (const [n, name] of names.entries())
    if (applies(name)) it(name, async () => expect(await (await workerd.fetch(`/${n}`)).text()).toBe("passed"))

  it("every test listed here as skipped or needing a Worker still exists in the shared journal suite", () => {
    expect(names.map(withoutKind)).toEqual(expect.arrayContaining([...excused, ...withWorker]))
  })
})

// Inside workerd, the kit replaces vitest's `expect`.
it.each(["toEqual", "toMatchObject"] as const)(
  "an assertion fails in the test kit for workerd whenever it fails in vitest (matcher: `%s`)",
  (matcher) => {
    const values = [
      ...[1, "1", null, undefined, {}, { b: undefined }, { b: 1 }, { b: 2 }, { b: 1, c: 1 }],
      ...[[], [1], [1, 2], [2, 1], [{ b: 1 }], [{ b: 1, c: 1 }], new Set([1, 2]), new Set([2, 1]), new Set([1])],
      ...[new Map([[1, 2]]), new Map([[1, 3]])]
    ]
    const passes = (check: () => void) => {
      try {
        check()
        return true
      } catch {
        return false
      }
    }
    for (const got of values)
      for (const wanted of values) {
        const ours = passes(() => kit.expect({ a: got })[matcher]({ a: wanted }))
        const real = expect({ a: got })
        const theirs = passes(() => Reflect.apply(real[matcher], real, [{ a: wanted }]))
        if (ours || got === wanted) expect({ got, wanted, ours, theirs }).toMatchObject({ ours: true, theirs: true })
      }
  }
)
