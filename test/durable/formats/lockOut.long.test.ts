/** After an upgrade, the real 0.12.0 can no longer write, whether it is still running or is started again. */
import { fork } from "node:child_process"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { expect, it, layer } from "@effect/vitest"
import { Effect } from "effect"
import { onTestFinished } from "vitest"
import { runHere } from "../../operate/cli/project.ts"
import { kill } from "../../support/children.ts"
import { Chrome, open } from "../../support/chrome.ts"
import { startWorkerd } from "../../support/workerd.ts"
import { serverOfTests } from "../postgres.ts"
import { type Release, releasesOfTests } from "./releases.ts"

const server = serverOfTests()
const { bundle, folder, modulesOf } = releasesOfTests()

type Execute = (command: string) => Promise<unknown>

const eventually = (execute: Execute, command: string) => expect.poll(() => execute(command), { timeout: 60_000 })

/** Starts the run `a`, and returns the key of its step once that has begun. */
const beginStep = async (execute: Execute) => {
  expect(await execute("start a")).toBe("a")
  await eventually(execute, "working").toBe("1")
  return execute("begun")
}

const finishStep = async (execute: Execute, key: unknown) => {
  await execute("finish")
  await eventually(execute, "status a").toBe("done")
  expect(await execute("begun")).toBe(key)
  expect(await execute("status b")).toContain("RunNotFound")
}

const refusal = "table format 8, and this release of Sluice supports up to 7"

it.each([
  ["SQLite", "--db", () => join(folder, "runs.db")],
  ["PostgreSQL", "--url", () => server().url]
])(
  "in %s, a live worker loses its step's result, and the new one repeats the step under its key",
  async (_, flag, place) => {
    const start = async (release: Release) => {
      const program = join(folder, `${release}.mjs`)
      writeFileSync(program, await bundle("lockOut/process.ts", release, "node"))
      const child = fork(program, [place()], { execArgv: [] })
      onTestFinished(() => kill(child))
      const execute: Execute = async (command) => {
        child.send(command)
        return (await once(child, "message"))[0]
      }
      return { child, execute }
    }
    const old = await start("old")
    const key = await beginStep(old.execute)
    expect((await runHere(folder, ["runs", "list", flag, place()])).stderr).toContain("sluice runs upgrade")
    expect(await old.execute("start c")).toBe("c")

    expect((await runHere(folder, ["runs", "upgrade", flag, place()])).stdout).toContain("from format 7 to 8")
    await old.execute("finish")
    for (const command of ["start b", "cancel a"]) expect(await old.execute(command)).toMatch(/upgrade Sluice/)
    await kill(old.child)
    expect(await (await start("old")).execute("start b")).toContain(refusal)

    const { execute } = await start("new")
    await execute("finish")
    for (const id of ["a", "c"]) await eventually(execute, `status ${id}`).toBe("done")
    expect(String(await execute("begun")).split(",")).toContain(key)
    expect(await execute("status b")).toContain("RunNotFound")
  }
)

it("a Durable Object that is rolled back rejects every call, and continues its runs once it is rolled forward", async () => {
  const entry = join(import.meta.dirname, "lockOut/object.ts")
  await using workerd = await startWorkerd({ entry, objects: { JOBS: "Jobs" }, replace: modulesOf("old") })
  const execute: Execute = async (body) => (await workerd.fetch("/", { method: "POST", body })).text()
  const key = await beginStep(execute)

  await workerd.restart({ replace: {} })
  expect(await execute("status a")).toBe("running")

  await workerd.restart({ replace: modulesOf("old") })
  for (const command of ["start b", "cancel a", "status a"]) expect(await execute(command)).toContain(refusal)
  expect(await execute("begun")).toBe("")

  await workerd.restart({ replace: {} })
  await finishStep(execute, key)
})

layer(Chrome.withPageCache, { excludeTestServices: true })("in `localStorage`", (it) => {
  it.effect("old tabs stop their steps for a new worker, but not for a new client, and cannot write afterwards", () =>
    Effect.gen(function* () {
      const site = createServer(async ({ url }, response) => {
        const script = await bundle("lockOut/tab.ts", url === "/old" ? "old" : "new", "browser")
        response.setHeader("content-type", "text/html; charset=utf-8").end(`<script type="module">${script}</script>`)
      }).listen(0, "127.0.0.1")
      yield* Effect.addFinalizer(() => Effect.sync(() => site.close().closeAllConnections()))
      yield* Effect.promise(() => once(site, "listening"))
      // The cast is sound because the server listens on a TCP port.
      const context = (yield* open(`http://localhost:${(site.address() as AddressInfo).port}`)).context()
      const newTab = async (path: string) => {
        const page = await context.newPage()
        await page.goto(path)
        const execute: Execute = (command) => page.evaluate(`execute(${JSON.stringify(command)})`)
        return { page, execute }
      }
      yield* Effect.promise(async () => {
        const [leader, follower] = [await newTab("/old"), await newTab("/old")]
        const key = await beginStep(leader.execute)
        expect(await follower.execute("status a")).toBe("running")
        const client = await newTab("/new?client")
        expect(await client.execute("start b")).toContain("Open the workflow with its handlers in this page")
        expect(await leader.execute("working")).toBe("1")

        const worker = await newTab("/new")
        await eventually(worker.execute, "working").toBe("1")
        for (const { execute } of [leader, follower]) {
          expect(await execute("working")).toBe("0")
          expect(await execute("start b")).toContain("its format is 3")
        }
        expect(await client.execute("status a")).toBe("running")

        // The old tabs are still open, and must not keep the next new tab from executing the run.
        await worker.page.close()
        await finishStep((await newTab("/new")).execute, key)
      })
    })
  )
})
