/** `--state` matches stored states. The CLI says on stderr what that may leave out, and changes nothing else. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished, vi } from "vitest"
import * as z from "zod"
import { loadStoredGraphs } from "../../../src/operate/cli/storedGraphs.ts"
import { fromV1, job, job1 } from "../../durable/versions/jobVersions.ts"
import { patiently } from "../outage.ts"
import { runHere } from "./project.ts"

class Counter extends Workflow.durable("Counter", { timeout: Infinity })
  .signal("Add")
  .state("Counting", z.void(), [])
  .start("Counting") {}

const counter = Counter.implement({ Counting: Counter.wait("Counting", { Add: ({ stay }) => stay() }) })

/** Leaves the run `old` of version 1 in `Approve`. Version 2, which renames that state, has been deployed since. */
const deploy = async ({ isCancelled = false, hasNewRun = true } = {}) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-state-notices-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const options = { journal: SqliteJournal.layer({ filename: join(folder, "jobs.db") }), logger: false } as const
  {
    await using jobs = await open(job1, options)
    await jobs.signal(await jobs.start(5, { id: "old" }), { signal: "Go" })
    await jobs.wait("old", { until: "Approve" })
    if (isCancelled) await jobs.cancel("old")
    const status = isCancelled ? "cancelled" : "waiting"
    await vi.waitFor(async () => expect(await jobs.get("old")).toMatchObject({ status }), patiently)
  }
  const runs = (line: string) => runHere(folder, ["runs", ...line.split(" "), "--db", "jobs.db"])
  await using jobs = await open(job, { ...options, migrations: [fromV1] })
  await jobs.signal(await jobs.start(500, { id: "new" }), { signal: "Go" })
  await jobs.wait("new", { until: "Review" })
  if (!hasNewRun) {
    for (const _ of ["Review", "Ship"]) await jobs.signal("new", { signal: "Go" })
    await jobs.wait("new")
    await runs("purge new")
  }
  return { options, runs }
}

it("a bulk command names the version whose runs it may skip, and keeps its output and exit code", async () => {
  const { runs } = await deploy()
  expect(await runs("list --state Approve --json")).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('"old"'),
    stderr: expect.stringMatching(/runs of version 2.*in version 1/)
  })
  expect(await runs("cancel --state Review")).toEqual({
    code: 0,
    stdout: "1 run changed\n",
    stderr: expect.stringMatching(/^Workflow 'Job' has runs of version 1.*in version 2.*runs serve MODULE.*\n$/)
  })
})

it("the notice is printed if the new version has no runs, even behind many runs of another workflow", async () => {
  const { options, runs } = await deploy({ hasNewRun: false })
  await using counters = await open.client(Counter, options)
  await Promise.all(Array.from({ length: 1001 }, () => counters.start()))
  expect(await runs("cancel --state Review")).toEqual({
    code: 0,
    stdout: "0 runs changed\n",
    stderr: expect.stringContaining("'Job' has runs of version 1")
  })
  expect((await runs("list --state Counting --limit 1")).stderr).toBe("")
})

it("ended runs of an older version count only for a command that would select them", async () => {
  const { runs } = await deploy({ isCancelled: true })
  for (const line of ["list --state Review", "cancel --dry-run --state Review", "list --status cancelled"])
    expect((await runs(line)).stderr, line).toBe("")
  for (const command of ["list --status cancelled", "retry --dry-run --status cancelled", "purge --dry-run --keep 30d"])
    expect((await runs(`${command} --state Review`)).stderr, command).toContain("runs of version 1")
})

it.each(["list", "cancel", "list --workflow Job"])(
  "`%s` fails for a phase's name, and says what to do",
  async (line) => {
    const { runs } = await deploy({ isCancelled: true })
    expect(await runs(`${line} --state Open`)).toEqual({
      code: 1,
      stdout: "",
      stderr: expect.stringMatching(/the state or exit 'Open'.*For a phase/)
    })
    expect((await runs(`${line} --state Ship`)).stderr).toBe("")
  }
)

it("a stored definition's only state is no exit, although it has no targets", async () => {
  const { options } = await deploy()
  await using counters = await open(counter, options)
  await counters.start()
  await vi.waitFor(async () => expect(await counters.counts()).toEqual({ waiting: 1 }), patiently)
  const loading = Effect.provide(Effect.flatMap(Durable.Journal, loadStoredGraphs), options.journal)
  const places = (await Effect.runPromise(loading)).flatMap(({ places }) => places)
  expect(places.filter(({ targets }) => targets.length === 0)).toMatchObject([
    { name: "Counting", kind: "state" },
    { name: "Done", kind: "exit" }
  ])
})
