/**
 * Programs keep working: what was written against a release compiles with the present package, and runs as it did. So do the
 * declaration files that a compiler wrote with it. Each archive here is the snapshot of a release, which `take.ts` makes.
 */
import { cpSync, globSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, assert, beforeAll, describe, it } from "@effect/vitest"
import { execute, executeSync } from "../support/children.ts"
import { isLong, long } from "../support/long.ts"
import { compile, makeProject, newest } from "../types/project.ts"
import { differences } from "./differences.ts"
import { linkPackages, run } from "./run.ts"
import { compareTypeParameters, readTypeParameters } from "./typeParameters.ts"

const all = globSync("*.tar.gz", { cwd: import.meta.dirname }).map((name) => name.replace(".tar.gz", ""))

const lastRelease = all.toSorted(new Intl.Collator("en", { numeric: true }).compare).at(-1)!

/** CI has the first release, which uses most of the replaced names, and the last one, which uses most of the others. */
const releases = isLong ? all : ["0.1.0a", lastRelease]

// `take.ts` runs only at a release, and would never end if one of these files started a worker.
it("every type fixture ends once it is loaded, so that the next snapshot can be taken", async ({ onTestFinished }) => {
  const project = makeProject()
  onTestFinished(() => rmSync(project, { recursive: true }))
  linkPackages(project)
  cpSync(join(import.meta.dirname, "../types/right"), join(project, "right"), { recursive: true })
  assert.include(await run(project), "== right/group.ts")
})

describe.each(releases)("what was written against %s", (release) => {
  let project: string
  beforeAll(() => {
    project = makeProject()
    linkPackages(project)
    executeSync("tar", ["xzf", join(import.meta.dirname, `${release}.tar.gz`), "-C", project])
    for (const { file, from, to } of differences[release] ?? []) {
      const text = readFileSync(join(project, file), "utf8")
      assert.include(text, from)
      writeFileSync(
        join(project, file),
        text.replaceAll(from, () => to)
      )
    }
  })
  afterAll(() => rmSync(project, { recursive: true }))

  it.each(newest)("compiles with TypeScript %s", async (compiler) => {
    const folders = ["declarations", "docs", "examples", "program", "right", "test-d"]
    assert.deepStrictEqual(await compile(compiler, project, folders, { noEmit: true, types: ["node"] }), [])
  })

  // Each release is compared with the one before it, so the last one stands for all.
  if (release === lastRelease)
    it("finds the same type parameters on every exported type", () => {
      const released = JSON.parse(readFileSync(join(project, "type-parameters.json"), "utf8"))
      assert.property(released, "sluice/types Task")
      assert.deepStrictEqual(
        compareTypeParameters(released, readTypeParameters(join(project, "node_modules/sluice"))),
        []
      )
    })

  it("prints what it printed", async () => {
    assert.strictEqual(await run(project), readFileSync(join(project, "output.txt"), "utf8"))
  })

  long.it("runs the ad exchange", async () => {
    // How often it sells depends on the speed of the machine.
    const auctions = await execute(process.execPath, ["examples/ad-exchange/main.ts"], { cwd: project })
    assert.lengthOf(auctions.match(/'6\.3\.\d\w+\.json' *│ '(Filled|NoFill)'/g) ?? [], 6, auctions)
  })
})

it.for(newest)(
  "generic helpers compile with TypeScript %s, and so do their declarations",
  async (compiler, { onTestFinished }) => {
    const project = makeProject()
    onTestFinished(() => rmSync(project, { recursive: true }))
    cpSync(join(import.meta.dirname, "helpers.ts"), join(project, "helpers.ts"))
    assert.deepStrictEqual(
      await compile(compiler, project, ["helpers.ts"], { declaration: true, emitDeclarationOnly: true }),
      []
    )
    // `skipLibCheck` would hide the errors in a declaration file.
    renameSync(join(project, "helpers.d.ts"), join(project, "helpers.ts"))
    assert.deepStrictEqual(await compile(compiler, project, ["helpers.ts"]), [])
  }
)
