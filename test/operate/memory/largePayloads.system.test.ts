/** An operator can use every page and command with 256 MB of heap, although the runs' payloads would not fit in it. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { newSchema, serverOfTests } from "../../durable/postgres.ts"
import { long } from "../../support/long.ts"
import { run } from "../cli/project.ts"
import { batch, doc, journalAt, tags } from "./documents.ts"

const server = serverOfTests()

const newUrl = () => `${server().url}?sluice_schema=${encodeURIComponent(newSchema())}`

const check = async (count: number, kilobytes: number, status: string, kind: string, flag: string) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-memory-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const location = flag === "--db" ? join(folder, "runs.db") : newUrl()
  {
    const journal = journalAt(flag, location)
    await using docs = await open(doc, { journal, tags, logger: false, concurrency: 20 })
    await using batches = await open(batch, { journal, logger: false, provide: [docs.layer] })
    const document = { status, text: "page ".repeat(200 * kilobytes) }
    if (kind === "children") await batches.start({ count, document }, { id: "b" })
    else for (let n = 0; n < count; n++) await docs.start(document, { id: `${n}` })
    const patiently = { timeout: 300_000, interval: 100 }
    const state = status === "waiting" ? "Send" : status === "blocked" ? "Parse" : "Done"
    await expect.poll(() => docs.counts({ state }), patiently).toEqual({ [status]: count })
  }
  const node = ["--max-old-space-size=256", "--import", "../../support/register.mjs", "operator.ts"]
  const target = flag === "--db" && status === "waiting" ? [newUrl()] : []
  const args = [...node, flag, location, status, `${count}`, ...target]
  const { code, stderr, stdout } = await run(import.meta.dirname, process.execPath, args)
  expect(code, stdout + stderr.slice(0, 3000)).toBe(0)
}

it("the tools handle 200 finished runs of 900 kB", () => check(200, 900, "done", "runs", "--db"))

long.describe("with other runs and journals", () => {
  it.each([
    [1000, 200, "done", "runs", "--db"],
    [1000, 200, "blocked", "children", "--db"],
    [200, 900, "waiting", "runs", "--db"],
    [200, 900, "done", "children", "--db"],
    [200, 900, "done", "runs", "--url"],
    [200, 900, "blocked", "runs", "--db"]
  ])("the tools handle %i × %i kB of %s %s (%s)", check)
})
