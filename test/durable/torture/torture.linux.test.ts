/** Durable runs in real processes, which are killed and stopped, share a file or a server, and lose a part of it. */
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

it("go through kills at any moment and at every boundary", async ({ signal }) => {
  for await (const { faults } of torture(program, 8, parcels, signal)) expect(faults).toEqual([])
})

long.it(
  "go on in other programs on the same server when theirs is killed, stopped, frozen or cut off",
  async ({ signal }) => {
    // The check excuses repeated work only after a strike. So the load of the machine alone must not end a lease.
    const reports = tortureCluster(program, 0, parcels, 2, { lease: 3000, signal })
    for await (const { faults } of reports) expect(faults).toEqual([])
  }
)

long.describe("a program", () => {
  let folder = ""
  const begun: Array<Program> = []
  beforeEach(() => {
    folder = newFolder()
  })
  afterEach(async () => {
    // A test that has failed may have left some.
    await killAll(begun.splice(0))
    rmSync(folder, { recursive: true })
  })

  const begin = (life = 0, halt?: Orders["halt"]) => {
    const started = start(program, { folder, parcels, life, halt })
    begun.push(started)
    return started
  }
  /** Begins a program and waits until it is in the middle of its work. */
  const beginAndHalt = async () => {
    const begun = begin(0, { at: "worked", count: 100 })
    await begun.says("halted")
    return begun
  }
  const findings = () => Effect.runPromise(check(folder, parcels))

  it("that is stopped lets states end, and repeats and undoes nothing for it", async () => {
    for (let life = 0; ; life++) {
      if ((await begin(life, { at: "worked", count: 100, signal: "SIGTERM" }).ended) === undefined) break
    }
    expect(await findings()).toMatchObject({ doneAgain: 0, undoneAgain: 0, faults: [] })
  })

  it("waits while its disk is full", async () => {
    const { ended, goOn, pid, says } = await beginAndHalt()
    const limit = (bytes: string) => executeSync("prlimit", [`--fsize=${bytes}:`, "--pid", String(pid)])
    limit("200000")
    goOn()
    await says("runs wait for it")
    limit("unlimited")
    expect(await ended).toBeUndefined()
    expect(await findings()).toMatchObject({ doneAgain: 0, undoneAgain: 0, faults: [] })
  })

  it("waits while another one has its file locked", async () => {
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

  it("takes the place of one that has died, and works on nothing before", async () => {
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

  it("goes on from what is left when the end of what SQLite has written is lost", async () => {
    const { filename, ledger } = filesOf(folder)
    expect(await begin(0, { at: "committed", count: 80, signal: "SIGKILL" }).ended).toBe("SIGKILL")
    truncateSync(`${filename}-wal`, Math.floor(statSync(`${filename}-wal`).size * 0.7))
    // It has to start the runs again that were lost.
    const isLeft = (line: string) => !line.includes('"started"')
    writeFileSync(ledger, readFileSync(ledger, "utf8").split("\n").filter(isLeft).join("\n"))
    expect(await begin(1).ended).toBeUndefined()
    const { faults } = await findings()
    expect(faults.filter(({ kind }) => kind === "end" || kind === "transition")).toEqual([])
  })
})
