/** Tag limits hold across several processes, which are killed while they start and execute runs. */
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

/** How many runs of each workflow each process starts. Three processes and three workflows make about 1,000 runs. */
const starts = 112
const names = ["a", "b", "c"]

/**
 * Runs three processes until all runs have ended, killing and restarting each once. Returns their log lines, split into
 * words.
 */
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

/**
 * Checks that no limit was exceeded, and that `latest` used the newest input. `begun` holds, for each bank, the start
 * times of its runs.
 */
const check = (lines: ReadonlyArray<ReadonlyArray<string>>, begun: ReadonlyArray<ReadonlyArray<number>>) => {
  const activeRuns = new Map<string, Set<string>>()
  let peak = 0
  for (const [what, customer, run] of lines) {
    if (what !== "begin" && what !== "end") continue
    const runs = activeRuns.get(customer!) ?? new Set()
    activeRuns.set(customer!, runs)
    if (what === "begin") runs.add(run!)
    else runs.delete(run!)
    peak = Math.max(peak, runs.size)
  }
  expect(peak).toBe(3)

  expect(begun.map(({ length }) => length)).toEqual([168, 168])
  for (const times of begun)
    for (const [i, time] of times.slice(20).entries()) expect(time - times[i]!).toBeGreaterThanOrEqual(400)

  const copied = lines.filter(([what]) => what === "copied")
  expect(copied.length).toBeGreaterThan(0)
  // If an input was replaced by another from the same process, the replacement must be the newer of the two.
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

// With SQLite, only one process at a time executes runs, so PostgreSQL is the harder case.
if (isLong)
  it("concurrency and rate limits still hold when processes that use a SQLite journal crash", ({ signal }) =>
    inFolder(async (folder) => {
      const file = join(folder, "runs.db")
      const lines = await work({ file }, folder, signal)
      const db = new DatabaseSync(file)
      check(lines, byQueue(db.prepare(query).all()))
      db.close()
    }))

it("concurrency and rate limits hold across process crashes in PostgreSQL", ({ signal }) =>
  inFolder(async (folder) => {
    const { url } = server()
    const lines = await work({ url }, folder, signal)
    const rows = Effect.flatMap(connect(url), (client) =>
      client.unsafe<Record<string, unknown>>(query.replace("sluice_run", "sluice.sluice_run"))
    )
    check(lines, byQueue(await Effect.runPromise(Effect.scoped(rows))))
  }))
