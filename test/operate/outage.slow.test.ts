/** After an outage, someone on call finds the waiting runs and ends their delays, by CLI, HTTP or dashboard. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { runHere } from "./cli/project.ts"
import { makeParcels, patiently, tags } from "./outage.ts"

/** Starts a run of each form, with the form as its id, and then `moreTasks` further runs. */
const setUp = async (moreTasks = 0) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-outage-"))
  const filename = join(folder, "runs.db")
  const parcels = await open(makeParcels(), {
    journal: SqliteJournal.layer({ filename }),
    logger: false,
    tags,
    shutdownTimeout: 0
  })
  onTestFinished(() => parcels.close().then(() => rmSync(folder, { recursive: true })))
  for (const id of ["later", "guarded", "task"]) await parcels.start(id, { id })
  await Promise.all(Array.from({ length: moreTasks }, () => parcels.start("task")))
  await expect.poll(() => parcels.counts(), patiently).toEqual({ running: 1, waiting: 2 + moreTasks })
  await expect.poll(async () => (await parcels.get("guarded")).retrying, patiently).toBeDefined()
  const runs = (line: string) => runHere(folder, ["runs", ...line.split(" "), "--db", filename])
  const handler = parcels.handler({
    api: "/parcels",
    endpoints: ["get", "list", "retry"],
    page: "/runs",
    showData: true,
    authorize: () => true
  })
  const request = (path: string, init?: RequestInit) => handler(new Request(`http://localhost${path}`, init))
  return {
    parcels,
    runs,
    request,
    ids: async (line: string) => (await runs(line)).stdout.match(/^\S+/gm) ?? [],
    page: async (path: string) => (await request(path)).text()
  }
}

const rejected = (why: string) => ({ code: 1, stdout: "", stderr: expect.stringContaining(why) })

it("`runs retry --now` ends the delay of one run, or of those that match", async () => {
  const { ids, parcels, runs } = await setUp()
  expect((await runs("show guarded")).stdout).toMatch(/running at Guarded.*continues at.*last error: CarrierDown/)
  expect(JSON.parse((await runs("show guarded --json")).stdout).wakeAt).toEqual(expect.any(String))
  expect(await runs("retry later --now")).toEqual(rejected("`now` needs"))
  expect(await runs("retry task --now --from Sent")).toEqual(rejected("leave out `--from`"))
  expect(await ids("retry --now --since 1d --dry-run")).toEqual(["task", "guarded"])
  expect(await ids("cancel --reason CarrierDown --dry-run")).toEqual([])
  expect((await runs("retry --now --reason Other")).stderr).toContain("No run that waits for its next attempt")
  expect(await runs("retry guarded --now --by Ada")).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("due now")
  })
  expect((await runs("retry --now --reason CarrierDown")).stdout).toContain("1 run changed")
  await Promise.all([parcels.wait("task"), parcels.wait("guarded")])
  expect((await runs("show guarded")).stdout).toContain("retried by Ada")
})

it("`runs list` finds a tag beyond the first page, and a large release shows its progress", async () => {
  const { ids, parcels, runs } = await setUp(500)
  expect(await ids("list --tag form=later --limit 1")).toEqual(["later"])
  expect(await ids("list --tag form=task --limit 3")).toHaveLength(3)
  const { stderr, stdout } = await runs("retry --now --state Task")
  expect([stderr, stdout]).toEqual([expect.stringContaining("500 of 501"), expect.stringContaining("501 runs changed")])
  await expect.poll(async () => (await parcels.counts()).done, patiently).toBe(501)
})

it("the commands respect `--since` and `--until`, also where `purge` could delete in bulk", async () => {
  const { ids, parcels, runs } = await setUp()
  expect(await ids("list --since 2h")).toHaveLength(3)
  expect(await runs("list --until 2h")).toMatchObject({ code: 0, stdout: "", stderr: expect.stringContaining("UTC") })
  expect((await runs("cancel --until 2h")).stdout).toContain("0 runs changed")
  expect(await runs("cancel --since 01/02/2026")).toEqual(rejected("'01/02/2026' is ambiguous"))
  expect(await runs("cancel task --until 2h")).toEqual(rejected("selects a single run"))
  await parcels.retry("task", { now: true }).then(() => parcels.wait("task"))
  const purge = "purge --workflow Parcel --status done --keep 0\tseconds"
  expect(await runs(`${purge} --until 2h`)).toMatchObject({ code: 0 })
  expect(await ids("list --status done")).toEqual(["task"])
  await runs(`${purge} --since 2h`)
  expect(await ids("list --status done")).toEqual([])
})

it("the `retry` route takes `now`, and responses show the next attempt but not its error", async () => {
  const { page, parcels, request } = await setUp()
  const post = async (path: string) => (await request(`/parcels/${path}`, { method: "POST" })).status
  expect(await page("/parcels/guarded")).toMatch(/"wakeAt":"/)
  expect(await page("/parcels")).not.toMatch(/retrying|CarrierDown/)
  expect([
    await post("task/retry"),
    await post("later/retry?now=true"),
    await post("task/retry?now=true&skipSignal=true")
  ]).toEqual([409, 409, 400])
  expect(await post("guarded/retry?now=true")).toBe(202)
  await parcels.wait("guarded")
})

it("the dashboard offers `Retry now` only for runs with a delay, and filters by time", async () => {
  const { page } = await setUp()
  for (const id of ["later", "guarded", "task"])
    for (const path of [`/runs/Parcel/${id}`, `/runs?search=${id}`])
      expect((await page(path)).includes("Retry now"), path).toBe(id !== "later")
  expect((await page("/runs/Parcel")).match(/\d+ × \w+ in \w+/g)).toEqual([
    "1 × CarrierDown in Task",
    "1 × CarrierDown in Guarded"
  ])
  expect(await page("/runs?since=2h&do=now")).toContain("Retry 2 runs now?")
  expect(await page("/runs?until=2h")).toMatch(/until [\d :-]+ UTC.*No runs match/s)
  expect(await page("/runs?until=2h&do=cancel")).toContain("Cancel 0 runs?")
  expect(await page("/runs?since=01/02/2026")).toContain("is ambiguous")
  expect(await page("/runs?since=01/02/2026&do=cancel")).toContain("Cancel 0 runs?")
})
