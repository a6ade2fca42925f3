/**
 * Checks the declaration files of modules that export workflows and handlers. They must be emitted without errors, stay
 * readable, and accept and reject the same code as their sources.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, assert, beforeAll, describe, expect, it } from "@effect/vitest"
import { entries } from "../../.ci/entries.ts"
import { executeSync } from "../support/children.ts"
import {
  compile,
  type Diagnostic,
  filesIn,
  here,
  installed,
  makeProject,
  newest,
  problemsOf,
  snapshotFile
} from "./project.ts"

const cases = filesIn("cases").map((name) => `cases/${name}`)

/** Returns the declared type of an exported constant. */
const typeOf = (declarations: string, name: string): string | undefined =>
  new RegExp(`export declare const ${name}: ([^;]*);`).exec(declarations)?.[1]

/** Returns the errors and the services of a workflow type as sorted lists, without their import paths. */
const membersOf = (type: string | undefined): ReadonlyArray<ReadonlyArray<string>> | undefined =>
  /^Workflow\.Workflow<typeof Shop, (.*)>$/
    .exec(type ?? "")?.[1]
    ?.split(", ")
    .map((union) =>
      union
        .split(" | ")
        .map((member) => member.replace(/^import\("[^"]*"\)\./, ""))
        .sort()
    )

const shopWithActivities = `
import { Schema } from "effect"
import { Join, Workflow } from "sluice"
import { reserve } from "steps"

export class Shop extends Workflow.define("Shop").state("Hold", Schema.String, ["Held"]).exit("Held").start("Hold") {}
export const holding = Workflow.perform(Shop, "Hold", { id: reserve.with(({ payload }) => payload), other: () => 1 })
export const shop = Shop.implement({ Hold: holding.join(Join.all, ({ to }) => to.Held()) })
`

/** Spreading a module makes the compiler write out the type of each of its values, as `{ start: Durable.start }` does. */
const facade = `
${Object.keys(entries)
  .map(
    (entry, index) => `import * as entry${index} from "${entry}"\nexport const values${index} = { ...entry${index} }`
  )
  .join("\n")}
import { Join, Workflow } from "sluice"
import { open } from "sluice/promise"
import * as z from "zod"
export const join = { ...Join }
export const workflow = { ...Workflow }
export class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .signal("Decision", z.boolean()).state("Approve", z.int(), ["Shipped"]).exit("Shipped").start("Approve") {}
export const { phase } = Workflow.define("Lamp").state("On", z.void(), ["On"])
export const { after } = null as never as import("sluice/types").PhaseStep<typeof Order, "Approve", never, never, never>
export const orders = { ...(await open.client(Order, { journal: null as never })) }
`

/** Destructuring and spreading make the compiler write out the types of methods, handles and snapshots. */
const takenApart = `
import { Effect, Schema, Stream } from "effect"
import { Workflow } from "sluice"
import { orders } from "./index.js"
export class Greet extends Workflow.define("Greet").state("Say", Schema.String, ["Said"]).exit("Said").start("Say") {}
export const { fork, run, signal, step } = Greet.implement({ Say: ({ to }) => to.Said() })
export const handle = Effect.map(fork("Ada"), (run) => ({ ...run, copies: Stream.map(run.changes, (each) => ({ ...each })) }))
export const snapshot = { ...(await orders.get("a")) }
`

describe("Sluice installed from its npm tarball", () => {
  let project: string
  beforeAll(() => {
    project = makeProject()
    cpSync(join(here, "right"), join(project, "right"), { recursive: true })
  })
  afterAll(() => rmSync(project, { recursive: true }))

  it("importing the main entry point loads no types for HTTP or optional peer dependencies", () => {
    writeFileSync(join(project, "index.ts"), 'export { Workflow } from "sluice"\n')
    const tsc = installed("typescript/bin/tsc")
    const options = ["--ignoreConfig", "--module", "nodenext", "--types", "", "--listFilesOnly"]
    const files = executeSync(process.execPath, [tsc, "index.ts", ...options], { cwd: project })
    assert.include(files, "/sluice/dist/types.d.ts")
    assert.notMatch(
      files,
      /\/effect\/dist\/http-api\/|\/HttpServerRequest\.d\.ts|\/fast-check\/|\/PostgresJournal\.d\.ts/
    )
  })

  describe.each(newest)("TypeScript %s", (compiler) => {
    let emitting: ReadonlyArray<Diagnostic>
    let consuming: ReadonlyArray<Diagnostic>
    let consumer: string
    beforeAll(async () => {
      emitting = await compile(compiler, project, ["right"], {
        declaration: true,
        emitDeclarationOnly: true,
        outDir: `consumer-${compiler}`
      })
      consumer = join(project, `consumer-${compiler}`)
      cpSync(join(here, "cases"), join(consumer, "cases"), { recursive: true })
      consuming = await compile(compiler, consumer, ["cases"])
    })

    const declarationsOf = (name: string) => readFileSync(join(consumer, "right", `${name}.d.ts`), "utf8")

    it("valid programs emit their declarations without errors", () => {
      assert.deepStrictEqual(emitting, [])
    })

    it("emitted declarations import Sluice's types only from public entry points", () => {
      const texts = filesIn("right").map((name) => declarationsOf(name.replace(".ts", "")))
      const names = [...texts.join("\n").matchAll(/import\("(?<name>sluice[^"]*)"\)/g)].map(
        ({ groups }) => groups!.name!
      )
      assert.include(names, "sluice/types")
      assert.deepStrictEqual(
        names.filter((name) => !(name in entries)),
        []
      )
    })

    // In the `.d.ts` file, they are the definition, the errors and the services.
    it("a workflow's emitted type has just three type arguments", () => {
      const declarations = declarationsOf("workflow")
      assert.deepStrictEqual(membersOf(typeOf(declarations, "shop")), [
        ["JoinTimeout", "OutOfStock"],
        ["Bank", "Stock"]
      ])
      assert.deepStrictEqual(membersOf(typeOf(declarations, "plain")), [["OutOfStock"], ["Stock"]])
    })

    // That is the definition's file. Files that import the definition do not repeat the types.
    it("a workflow's state types appear in just one `.d.ts` file", () => {
      const texts = filesIn("right").map((name) => declarationsOf(name.replace(".ts", "")))
      assert.strictEqual(texts.join("\n").match(/State<"Gather"/g)?.length, 1)
      assert.include(declarationsOf("shop"), 'State<"Gather"')
    })

    it.each(cases)("an invalid program gets the same errors from `.d.ts` files as from sources (file: %s)", (file) => {
      assert.deepStrictEqual(problemsOf(file, consuming), [])
    })

    it("a package can export a workflow that performs another package's activities", async () => {
      const steps = join(consumer, "node_modules", "steps")
      cpSync(join(consumer, "right", "activities.d.ts"), join(steps, "index.d.ts"))
      writeFileSync(
        join(steps, "package.json"),
        JSON.stringify({ name: "steps", type: "module", exports: "./index.js" })
      )
      writeFileSync(join(consumer, "shop.ts"), shopWithActivities)
      const options = { declaration: true, emitDeclarationOnly: true, outDir: "out" }
      assert.deepStrictEqual(await compile(compiler, consumer, ["shop.ts"], options), [])
      assert.deepStrictEqual(membersOf(typeOf(readFileSync(join(consumer, "out", "shop.d.ts"), "utf8"), "shop")), [
        ["CompensationFailed", "Down"],
        ["Audit", "Depot"]
      ])
    })

    it("a package can export every value of Sluice inside an object", async () => {
      mkdirSync(join(project, "facade"), { recursive: true })
      writeFileSync(join(project, "facade", "index.ts"), facade)
      writeFileSync(join(project, "facade", "takenApart.ts"), takenApart)
      const options = { declaration: true, emitDeclarationOnly: true, outDir: `facade-${compiler}` }
      assert.deepStrictEqual(await compile(compiler, project, ["facade"], options), [])
      const emitted = readFileSync(join(project, options.outDir, "facade", "index.d.ts"), "utf8")
      assert.match(emitted, /crashes: <D extends/)
      // In this project, the compiler could also reach a private file by a relative path.
      assert.notInclude(emitted, "node_modules")
      assert.notInclude(
        readFileSync(join(project, options.outDir, "facade", "takenApart.d.ts"), "utf8"),
        "node_modules"
      )
    })

    it("the emitted declarations match the snapshot", async () => {
      const texts = filesIn("right").map((name) => `// ${name}\n${declarationsOf(name.replace(".ts", ""))}`)
      await expect(texts.join("\n")).toMatchFileSnapshot(snapshotFile("declarations", compiler))
    })
  })
})
