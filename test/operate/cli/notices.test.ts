/** The CLI says so if it selects other runs than the operator may expect, and its messages name their causes. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import * as z from "zod"
import { toUnavailableError } from "../../../src/durable/backends/sqlite/connection.ts"
import { patiently } from "../outage.ts"
import { runHere } from "./project.ts"

class Job extends Workflow.durable("Job", { timeout: "7 days" })
  .tag("kind", z.string())
  .signal("Go")
  .state("Route", z.string(), ["Wait"])
  .state("Wait", z.void(), ["Done"])
  .exit("Done")
  .start("Route") {}

const job = Job.implement({
  Route: ({ payload, to }) => {
    if (payload === "bug") throw new Error("bug")
    return payload === "later" ? to.Wait.after("1 day") : to.Wait()
  },
  Wait: Job.wait("Wait", { Go: ({ to }) => to.Done() })
})

const folder = mkdtempSync(join(tmpdir(), "sluice-notices-"))
const runs = (line: string) => runHere(folder, ["runs", ...line.split(" "), "--db", "jobs.db"])
const likeUrl = "user:42@shop.example/a"

beforeAll(async () => {
  const journal = SqliteJournal.layer({ filename: join(folder, "jobs.db") })
  await using jobs = await open(job, { journal, logger: false, tags: ({ input }) => ({ kind: input }) })
  await Promise.all(Array.from({ length: 100 }, (_, n) => jobs.start("idle", { id: n ? `j-${n}` : likeUrl })))
  for (const id of ["bug", "later"]) await jobs.start(id, { id })
  await vi.waitFor(async () => expect(await jobs.counts()).toEqual({ waiting: 101, blocked: 1 }), patiently)
})
afterAll(() => rmSync(folder, { recursive: true }))

it.each([
  ["list", true],
  ["list --since 2h", true],
  ["list --tag kind=idle", false],
  ["list --limit 100", false]
])("`%s` says on stderr whether the default limit has cut it (%s)", async (line, isCut) => {
  const { stderr, stdout } = await runs(`${line} --json`)
  expect(JSON.parse(stdout)).toHaveLength(100)
  expect(stderr.includes("--limit")).toBe(isCut)
})

it("`list` fails with a negative limit, rather than finding no runs", async () => {
  expect(await runs("list --limit=-1")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("cannot be negative")
  })
})

it("a run is said to end at its timeout, and to continue after a delay", async () => {
  expect((await runs("show j-1")).stdout).toContain("ends at")
  expect((await runs("list --tag kind=idle")).stdout).not.toContain("continues at")
  expect((await runs("show later")).stdout).toContain("continues at")
})

it.each(["feff", "200b"])("an id that is not found shows its invisible character U+%s", async (code) => {
  expect((await runs(`show ${String.fromCodePoint(Number.parseInt(code, 16))}j-1`)).stderr).toContain(`'\\u${code}j-1'`)
})

it("an id that looks as if it had a password is printed as it is", async () => {
  expect((await runs(`resume ${likeUrl}`)).stderr).toContain(likeUrl)
})

it("SQLite's I/O error names the file, and suggests checking the free space", () => {
  // A full volume gives SQLITE_IOERR_SHMSIZE when the file is opened.
  const error = Object.assign(new Error("disk I/O error"), { code: "ERR_SQLITE_ERROR", errcode: 4874 })
  expect(toUnavailableError("jobs.db", error)?.reason).toMatch(/disk I\/O error.*'jobs.db'.*free space/)
})
