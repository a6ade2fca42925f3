/** Tests durable runs in real processes that are killed, stopped or frozen, or whose storage fails. */
import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { Effect } from "effect"
import { afterEach, beforeAll, beforeEach, expect, it } from "vitest"
import { executeSync } from "../../support/children.ts"
import { long } from "../../support/long.ts"
import { check } from "./check.ts"
import { tortureCluster } from "./cluster.ts"
import { readLedger } from "./ledger.ts"
import { filesOf, type Orders } from "./orders.ts"
import { bundle, killAll, type Program, start, torture } from "./torture.ts"

const newFolder = () => mkdtempSync(join(tmpdir(), "sluice-torture-"))

const parcels = 20

let program = ""
beforeAll(async () => {
  const bundled = await bundle()
  program = bundled.program
  return bundled.remove
})

it("all runs finish correctly even though their process is killed repeatedly", async ({ signal }) => {
  for await (const { faults } of torture(program, 8, parcels, signal)) expect(faults).toEqual([])
})

long.it(
  "other processes on the same PostgreSQL server finish the runs of a process that is killed, stopped, frozen or disconnected",
  async ({ signal }) => {
    // With a shorter lease, the processes on a busy machine would mostly take runs from each other.
    const reports = tortureCluster(program, 0, parcels, 2, { lease: 3000, signal })
    for await (const { faults } of reports) expect(faults).toEqual([])
  }
)

long.describe("a worker process that uses SQLite", () => {
  let folder = ""
  const begun: Array<Program> = []
  beforeEach(() => {
    folder = newFolder()
  })
  afterEach(async () => {
    // A failed test may have left processes running.
    await killAll(begun.splice(0))
    rmSync(folder, { recursive: true })
  })

  const begin = (life = 0, halt?: Orders["halt"]) => {
    const started = start(program, { folder, parcels, life, halt })
    begun.push(started)
    return started
  }
  /** Starts a worker and waits until it halts in the middle of its work. */
  const beginAndHalt = async () => {
    const begun = begin(0, { at: "worked", count: 100 })
    await begun.says("halted")
    return begun
  }
  const findings = () => Effect.runPromise(check(folder, parcels))

  it("on SIGTERM, the worker lets running steps finish, so no step or compensation is repeated after the restart", async () => {
    for (let life = 0; ; life++) {
      if ((await begin(life, { at: "worked", count: 100, signal: "SIGTERM" }).ended) === undefined) break
    }
    expect(await findings()).toMatchObject({ doneAgain: 0, undoneAgain: 0, faults: [] })
  })

  it("the worker waits while the disk is full, and then finishes its runs without repeating any work", async () => {
    const { ended, goOn, pid, says } = await beginAndHalt()
    const limit = (bytes: string) => executeSync("prlimit", [`--fsize=${bytes}:`, "--pid", String(pid)])
    limit("200000")
    goOn()
    await says("runs wait for it")
    limit("unlimited")
    expect(await ended).toBeUndefined()
    expect(await findings()).toMatchObject({ doneAgain: 0, undoneAgain: 0, faults: [] })
  })

  it("the worker waits for a locked database file without repeating any work", async () => {
    const { ended, goOn, says } = await beginAndHalt()
    const other = new DatabaseSync(filesOf(folder).filename)
    other.exec("begin immediate")
    goOn()
    await says("locked for 5 seconds")
    other.exec("commit")
    other.close()
    expect(await ended).toBeUndefined()
    expect(await findings()).toMatchObject({ doneAgain: 0, undoneAgain: 0, faults: [] })
  })

  it("a standby worker takes over the runs only after the first worker dies", async () => {
    const first = await beginAndHalt()
    const second = begin(1)
    await second.says("ready")
    first.kill("SIGKILL")
    expect(await first.ended).toBe("SIGKILL")
    expect(await second.ended).toBeUndefined()
    const lives = readLedger(filesOf(folder).ledger).flatMap(({ kind, life }) => (kind === "started" ? [] : [life]))
    expect(lives).toEqual(lives.toSorted())
    expect((await findings()).faults).toEqual([])
  })

  it("all runs reach the correct outcome even if the end of SQLite's write-ahead log is lost in a crash", async () => {
    const { filename, ledger } = filesOf(folder)
    expect(await begin(0, { at: "committed", count: 80, signal: "SIGKILL" }).ended).toBe("SIGKILL")
    truncateSync(`${filename}-wal`, Math.floor(statSync(`${filename}-wal`).size * 0.7))
    // Remove the records of starts, so that the next worker starts the lost runs again.
    const isLeft = (line: string) => !line.includes('"started"')
    writeFileSync(ledger, readFileSync(ledger, "utf8").split("\n").filter(isLeft).join("\n"))
    expect(await begin(1).ended).toBeUndefined()
    const { faults } = await findings()
    expect(faults.filter(({ kind }) => kind === "end" || kind === "transition")).toEqual([])
  })
})
