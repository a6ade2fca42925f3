/**
 * Tests `npm run simulate -- --beside`, which compares this build with an earlier commit. It must report regressions
 * and nothing else.
 */
import { expect, it } from "vitest"
import { hashOf } from "../support/commits.ts"
import { Comparison } from "./beside/Comparison.ts"
import { type Change, changeOf, isRegression, type Result } from "./beside/change.ts"
import { OtherBuild } from "./beside/OtherBuild.ts"
import { replacing } from "./beside/replacing.ts"
import type { Life } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

/**
 * Writes a copy of the library that blocks a run on its first recovery. This violates no invariant, so only a
 * comparison can detect it.
 */
const withNeedlessBlock = replacing(
  "export const layer = (workflow, options) => Durable.layer(workflow, { ...options, maxRecoveries: 0 })"
)

// The broken build blocks a run the first time that the run is recovered.
it("comparing two builds of Sluice fails if the new build blocks runs that the old build does not block", () =>
  withStorages(async (storages) => {
    await using broken = new OtherBuild(withNeedlessBlock)
    const comparison = new Comparison(
      (life) => simulate(life, storages),
      (life) => broken.simulate(life),
      { journal: "memory", without: ["letters"] }
    )
    for (let seed = 1; seed <= 10; seed++) await comparison.try(seed)
    expect(comparison.passes).toBe(false)
    for (const change of comparison.changes.filter(isRegression))
      expect(change).toMatchObject({ kind: "blocked", why: expect.stringContaining("Poison run") })
  }))

const twice = { law: "paid twice", detail: "a" }
const right: Result = {
  violation: undefined,
  warnedOf: [],
  blocked: undefined,
  blocks: [],
  payments: 2,
  ledger: ["a", "b"]
}
const results = {
  right,
  "in another order": { ...right, ledger: ["b", "a"] },
  "with one more payment": { ...right, ledger: ["a", "b", "b"] },
  "with one payment less": { ...right, ledger: ["a"] },
  "with a refunded payment": { ...right, ledger: ["a", "b", "c is refunded"] },
  blocked: { ...right, blocks: ["in doubt"] },
  "blocked twice": { ...right, blocks: ["in doubt", "in doubt"] },
  warned: { ...right, warnedOf: [twice] },
  "warned of more": { ...right, warnedOf: [twice, { ...twice, detail: "b" }] },
  wrong: { ...right, violation: twice }
} satisfies Record<string, Result>

it.each<[keyof typeof results, keyof typeof results, Change["kind"]]>([
  ["right", "in another order", "right on both"],
  ["right", "with one more payment", "worse"],
  ["right", "with one payment less", "worse"],
  ["right", "with a refunded payment", "worse"],
  ["with a refunded payment", "right", "less to refund"],
  ["with a refunded payment", "with one payment less", "worse"],
  ["right", "blocked", "blocked"],
  ["right", "warned", "worse"],
  ["right", "wrong", "worse"],
  ["blocked", "with one more payment", "mended"],
  ["blocked", "blocked", "blocked on both"],
  ["blocked", "blocked twice", "blocked"],
  ["blocked", "warned", "worse"],
  ["blocked", "wrong", "worse"],
  ["warned", "right", "mended"],
  ["warned", "blocked", "wrong there, blocked here"],
  ["warned", "warned", "wrong with a warning"],
  ["warned", "warned of more", "worse"],
  ["warned", "wrong", "worse"],
  ["wrong", "right", "mended"],
  ["wrong", "blocked", "wrong there, blocked here"],
  ["wrong", "warned", "wrong with a warning"],
  ["wrong", "wrong", "wrong on both"]
])(
  "a comparison of two builds classifies a scenario by its old and new results (results: '%s' before, '%s' after)",
  (there, here, kind) => {
    expect(changeOf(results[there], results[here]).kind).toBe(kind)
  }
)

it("a comparison with `--durable` checks the ledgers of a scenario that blocks equally often in both builds", () => {
  const kindOf = (here: Result) => changeOf(results.blocked, here, { forward: "retry" }).kind
  expect(kindOf(results.blocked)).toBe("right on both")
  expect(kindOf({ ...results.blocked, ledger: ["a"] })).toBe("worse")
  expect(kindOf(results["blocked twice"])).toBe("blocked")
})

it("another build plays a durable scenario, and its deploys pass or fail this build's deploy check", async () => {
  const life: Life = {
    forward: "retry",
    durable: true,
    steps: [{ id: "S0", kind: "split", activity: true, undo: true, byKey: true }],
    faults: [{ step: "S0" }],
    acts: [
      { act: "deploy", change: "otherBranch", of: "S0" },
      { act: "deploy", change: "field" }
    ]
  }
  await using other = new OtherBuild(replacing(""))
  const there = await other.simulate(life)
  const here = await withStorages((storages) => simulate(life, storages))
  expect(there.trace.join().match(/the check \w+/g)).toEqual(["the check objects", "the check passes"])
  expect(changeOf(there, here, life).kind).toBe("right on both")
})

it("comparing against a commit that does not exist fails with an error that names the commit", () => {
  expect(() => hashOf("no-release")).toThrow("no commit 'no-release': ")
})
