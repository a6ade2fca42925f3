/** Limits by key, over several processes that are killed while they start runs and work on them. */
import { type ChildProcess, fork } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { setTimeout as sleep } from "node:timers/promises"
import { Effect } from "effect"
import { expect, it } from "vitest"
import { hasEnded, kill } from "../../../support/children.ts"
import { isLong } from "../../../support/long.ts"
import { connect, serverOfTests } from "../../postgres.ts"
import type { Share } from "./limits/share.ts"

const server = serverOfTests()

/** Number of starts by each process: 1,000 with those of all three workflows. */
const starts = 112
const names = ["a", "b", "c"]

/** Has three processes do all that is to be done, and kills them. Returns what they have written. */
const work = async (storage: Pick<Share, "file" | "url">, folder: string, signal: AbortSignal) => {
  const log = join(folder, "log")
  writeFileSync(log, "")
  const lines = () => readFileSync(log, "utf8").split("\n").slice(0, -1)
  const begin = (name: string) =>
    fork(join(import.meta.dirname, "limits/program.ts"), [JSON.stringify({ name, starts, log, ...storage })], {
      execArgv: [],
      stdio: ["ignore", "ignore", "inherit", "ipc"]
    })
  const processes = new Map<string, ChildProcess>()
  const until = async (holds: (lines: ReadonlyArray<string>) => boolean) => {
    while (!holds(lines())) {
      for (const [name, process] of processes) if (hasEnded(process)) throw new Error(`Process '${name}' has died`)
      await sleep(10, undefined, { signal })
    }
  }
  try {
    for (const name of names) processes.set(name, begin(name))
    for (const [i, name] of names.entries()) {
      await until(
        (lines) =>
          lines.length > 80 * (i + 1) && lines.filter((line) => line === `ready ${name}`).length > i / names.length
      )
      await kill(processes.get(name)!)
      processes.set(name, begin(name))
    }
    await until((lines) => names.every((name) => lines.includes(`finished ${name}`)))
    return lines().map((line) => line.split(" "))
  } finally {
    await Promise.all([...processes.values()].map(kill))
  }
}

/** Checks that no limit was exceeded, and that the newest input was used. `begun` are the times at which the calls of a bank have begun. */
const check = (lines: ReadonlyArray<ReadonlyArray<string>>, begun: ReadonlyArray<ReadonlyArray<number>>) => {
  const atWork = new Map<string, Set<string>>()
  let most = 0
  for (const [what, customer, run] of lines) {
    if (what !== "begin" && what !== "end") continue
    const runs = atWork.get(customer!) ?? new Set()
    atWork.set(customer!, runs)
    if (what === "begin") runs.add(run!)
    else runs.delete(run!)
    most = Math.max(most, runs.size)
  }
  expect(most).toBe(3)

  expect(begun.map(({ length }) => length)).toEqual([168, 168])
  for (const times of begun)
    for (const [i, time] of times.slice(20).entries()) expect(time - times[i]!).toBeGreaterThanOrEqual(400)

  const copied = lines.filter(([what]) => what === "copied")
  expect(copied.length).toBeGreaterThan(0)
  // Whose input was replaced by one of the same process, was replaced by a later one.
  for (const [, name, n, by, used] of copied) if (by === name) expect(Number(used)).toBeGreaterThanOrEqual(Number(n))
}

const inFolder = async (use: (folder: string) => Promise<void>) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-limits-"))
  try {
    await use(folder)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

const query = `select queue, began from sluice_run where workflow = 'Call' order by began`

const byQueue = (rows: ReadonlyArray<Readonly<Record<string, unknown>>>) =>
  ["b-0", "b-1"].map((bank) => rows.flatMap(({ began, queue }) => (String(queue).includes(bank) ? Number(began) : [])))

// One process at a time executes the runs of a file, so the server is the harder case.
if (isLong)
  it("holds in a file, whichever process is killed", ({ signal }) =>
    inFolder(async (folder) => {
      const file = join(folder, "runs.db")
      const lines = await work({ file }, folder, signal)
      const db = new DatabaseSync(file)
      check(lines, byQueue(db.prepare(query).all()))
      db.close()
    }))

it("holds in a server, whichever process is killed", ({ signal }) =>
  inFolder(async (folder) => {
    const { url } = server()
    const lines = await work({ url }, folder, signal)
    const rows = Effect.flatMap(connect(url), (client) =>
      client.unsafe<Record<string, unknown>>(query.replace("sluice_run", "sluice.sluice_run"))
    )
    check(lines, byQueue(await Effect.runPromise(Effect.scoped(rows))))
  }))
