/**
 * Compares inferred types with real runs. Each generated workflow has a chain of policies, and is run with each of its
 * functions failing in turn. Every error that comes out must belong to the type that the compiler inferred.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { Array } from "effect"
import { afterAll, beforeAll, expect, it } from "vitest"
import { executeSync } from "../support/children.ts"
import { isLong } from "../support/long.ts"
import { exceptions } from "./chains/exceptions.ts"
import { type Chain, chainsOf, kinds, moduleOf, nameOf, policyNames } from "./chains/generate.ts"
import type { Observed } from "./chains/run.ts"
import { compile, here, makeProject } from "./project.ts"

/** The strides are prime, so that a sample has every kind of work and every position. */
const sample = (length: number, stride: number) => chainsOf(length).filter((_, index) => index % stride === 0)

const chains = [...chainsOf(1), ...sample(2, isLong ? 1 : 29), ...sample(3, isLong ? 101 : 1009)]

interface Result extends Observed {
  readonly chain: Chain
  readonly inferred: ReadonlyArray<string>
}

let project: string
const results: Array<Result> = []

/** Leaves out the chains that the compiler or `implement` rejects, such as a catch of an impossible error. */
const compileAndRun = async (chains: ReadonlyArray<Chain>): Promise<ReadonlyArray<Result>> => {
  writeFileSync(join(project, "flows.ts"), moduleOf(chains))
  const diagnostics = await compile("7.1", project, ["flows.ts"], {
    declaration: true,
    emitDeclarationOnly: true,
    outDir: "out"
  })
  expect(diagnostics.filter(({ file, line }) => file !== "flows.ts" || line === 1)).toEqual([])
  executeSync(process.execPath, ["run.ts", "flows.ts", "runs.json"], { cwd: project })
  const observed: Record<string, Observed> = JSON.parse(readFileSync(join(project, "runs.json"), "utf8"))
  const types = [...readFileSync(join(project, "out/flows.d.ts"), "utf8").matchAll(/=> \[(.*)\];/g)]
  expect(types).toHaveLength(chains.length)
  return chains.flatMap((chain, index) => {
    const runs = observed[`chain${index}`]
    if (runs === undefined || diagnostics.some(({ line }) => line === index + 2)) return []
    return { ...runs, chain, inferred: types[index]![1]!.replaceAll('"', "").split(" | ") }
  })
}

const errorsOf = ({ runs }: Result) => Array.dedupe(Object.values(runs).flatMap(({ errors }) => errors))

const causesOf = (result: Result) =>
  Array.difference(errorsOf(result), result.inferred).map(
    (tag) =>
      Object.keys(exceptions).find((cause) => exceptions[cause]!(result.chain, tag)) ??
      `${nameOf(result.chain)} fails with ${tag}, but its type has ${result.inferred}`
  )

beforeAll(async () => {
  project = makeProject()
  cpSync(join(here, "chains"), project, { recursive: true })
  for (const batch of Array.chunksOf(chains, 1500)) results.push(...(await compileAndRun(batch)))
}, 3_600_000)
afterAll(() => rmSync(project, { recursive: true }))

it("every error of a run belongs to its inferred type, except for exactly the listed causes", () => {
  expect(Array.dedupe(results.flatMap(causesOf)).sort()).toEqual(Object.keys(exceptions).sort())
})

it("nearly all chains are run, with every kind of work and every policy, and every function's error comes out", () => {
  // A call takes no `.retry` or `.undo`, which are about half of the policies.
  const isNoCall = ({ kind }: Chain) => !kind.startsWith("call")
  expect(results.filter(({ chain }) => isNoCall(chain)).length / chains.filter(isNoCall).length).toBeGreaterThan(0.85)
  expect(new Set(results.map(({ chain }) => chain.kind))).toEqual(new Set(kinds))
  expect(new Set(results.flatMap(({ chain }) => chain.inner.map(({ policy }) => policy)))).toEqual(new Set(policyNames))
  const singles = results.filter(({ chain }) => chain.inner.length + chain.outer.length === 1)
  expect(
    Array.difference(new Set(singles.flatMap(({ inferred }) => inferred)), new Set(singles.flatMap(errorsOf)))
  ).toEqual(["never"])
})
