/**
 * Repeatedly kills and restarts a worker until all its durable runs have ended, and then checks the results. The
 * moments of the kills are random, and so are the responses that the runs receive.
 */
import { spawn } from "node:child_process"
import { copyFileSync, mkdtempSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { Effect } from "effect"
import { rolldown } from "rolldown"
import { hasEnded, limited } from "../../support/children.ts"
import { extract } from "../../support/commits.ts"
import { check, type Findings, type Round } from "./check.ts"
import { fileLedger } from "./ledger.ts"
import { boundaries, filesOf, type Orders } from "./orders.ts"

/** A running worker process. */
export interface Program {
  readonly pid: number
  readonly kill: (signal: NodeJS.Signals) => void
  /** Records in the ledger that the process is disconnected from its server. */
  readonly cutOff: () => void
  /** Resumes a halted process. */
  readonly goOn: () => void
  /** The signal that ended the process, or `undefined` if it finished all its parcels. */
  readonly ended: Promise<NodeJS.Signals | undefined>
  /** Waits until a condition holds. Fails if the program ends first, or after a long time. */
  readonly until: (holds: () => boolean) => Promise<void>
  /** Waits until the process has printed the given text. */
  readonly says: (what: string) => Promise<void>
}

/**
 * Bundles the worker into one file, which starts several times faster. Uses the sources of `commit` if it is given, and
 * otherwise the working tree. `remove` deletes the bundle.
 */
export const bundle = async (commit?: string): Promise<{ readonly program: string; readonly remove: () => void }> => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-torture-"))
  const program = join(folder, "worker.mjs")
  const root = join(import.meta.dirname, "../../..")
  const sources = commit === undefined ? root : join(folder, "sources")
  if (commit !== undefined) {
    extract(commit, ["src", "test", "tsconfig.json"], sources)
    symlinkSync(join(root, "node_modules"), join(sources, "node_modules"))
  }
  const input = join(sources, "test/durable/torture/worker.ts")
  const bundle = await rolldown({ input, platform: "node", tsconfig: join(sources, "tsconfig.json") })
  await bundle.write({ file: program, codeSplitting: false })
  return { program, remove: () => rmSync(folder, { recursive: true }) }
}

/** Starts a program, in the first version unless another one is given. */
export const start = (file: string, orders: Orders, version = 1): Program => {
  const env = { ...process.env, TORTURE_VERSION: String(version) }
  const child = spawn(process.execPath, [file, JSON.stringify(orders)], { env })
  const ledger = fileLedger(orders.folder, orders.life)
  let output = ""
  const read = (chunk: Buffer) => {
    output += chunk.toString()
    for (const line of chunk.toString().trimEnd().split("\n")) ledger.diary(`says ${line}`)
  }
  child.stdout.on("data", read)
  child.stderr.on("data", read)
  const ended = new Promise<NodeJS.Signals | undefined>((resolve, reject) => {
    child.on("close", (code, signal) => {
      // A process that is interrupted by a signal exits with code 130.
      if (code === 0 || code === 130) resolve(code === 0 ? undefined : "SIGTERM")
      else if (signal !== null) resolve(signal)
      else reject(new Error(`A program has ended with ${code}: ${output}`))
    })
  })
  const says = async (what: string) => {
    const said = new Promise<void>((resolve) => {
      const look = () => output.includes(what) && resolve()
      child.stdout.on("data", look)
      look()
    })
    await Promise.race([said, ended])
    if (!output.includes(what)) throw new Error(`A program has ended without saying '${what}': ${output}`)
  }
  const until = async (holds: () => boolean) => {
    for (const end = Date.now() + limited.timeout; !holds(); await sleep(10)) {
      if (hasEnded(child))
        throw new Error(`A program has ended too early, with ${child.signalCode ?? child.exitCode}: ${output}`)
      if (Date.now() > end) throw new Error(`The runs make no progress: ${output}`)
    }
  }
  return {
    pid: child.pid!,
    kill: (signal) => {
      if (signal === "SIGKILL") ledger.tell("killed")
      if (signal === "SIGTERM") ledger.tell("stopped")
      if (signal === "SIGSTOP") ledger.tell("struck")
      child.kill(signal)
    },
    cutOff: () => ledger.tell("struck"),
    goOn: () => void child.stdin.write("\n"),
    ended,
    until,
    says
  }
}

/** Kills programs, and waits for their ends. */
export const killAll = async (programs: ReadonlyArray<Program>): Promise<void> => {
  for (const { kill } of programs) kill("SIGKILL")
  await Promise.allSettled(programs.map(({ ended }) => ended))
}

/** Checks a round's folder. If there is a fault, the diary is copied to a file that outlives the folder. */
export const checkAndKeepDiary = async (folder: string, parcels: number, round: Round): Promise<Findings> => {
  const findings = await Effect.runPromise(check(folder, parcels, round))
  if (findings.faults.length === 0) return findings
  const copy = `${folder}.diary`
  copyFileSync(filesOf(folder).diary, copy)
  return { ...findings, faults: findings.faults.map(({ kind, what }) => ({ kind, what: `${what} (see ${copy})` })) }
}

export const random = (below: number) => Math.floor(Math.random() * below)

export interface Programs {
  /** Program of an earlier release. */
  readonly earlier?: string | undefined
  /** Whether the handlers are async functions. */
  readonly isAsync?: boolean
}

/** The results of one round. */
export interface Report extends Findings {
  readonly kills: Readonly<Record<(typeof boundaries)[number] | "any moment", number>>
}

/**
 * Delivers `parcels` parcels with a worker that is killed at most `maxKills` times, and returns the results. If an
 * earlier release is given, it works until the first kill.
 */
const deliver = async (
  program: string,
  parcels: number,
  maxKills: number,
  signal: AbortSignal,
  { earlier = program, isAsync }: Programs
): Promise<Report> => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-torture-"))
  const kills = { worked: 0, committing: 0, committed: 0, taken: 0, "any moment": 0 }
  try {
    for (let life = 0; ; life++) {
      const isLast = life >= maxKills
      // Every second kill comes from a timer, so that it can also land inside SQLite or a system call.
      const isAnyMoment = life % 2 === 0
      // Choose the halting point by the number of remaining kills, so that the rotation continues across rounds.
      const at = boundaries[Math.floor((maxKills - life) / 2) % boundaries.length]!
      const count = 1 + random(at === "taken" ? 3 : 100)
      const halt = isLast || isAnyMoment ? undefined : ({ at, count, signal: "SIGKILL" } as const)
      const { ended, kill, says } = start(life === 0 && !isLast ? earlier : program, {
        folder,
        parcels,
        life,
        halt,
        isAsync
      })
      const stop = () => kill("SIGKILL")
      signal.addEventListener("abort", stop)
      if (!isLast && isAnyMoment) void says("ready").then(() => setTimeout(() => kill("SIGKILL"), random(100)))
      const isDone = (await ended) === undefined
      signal.removeEventListener("abort", stop)
      signal.throwIfAborted()
      if (isDone) break
      kills[isAnyMoment ? "any moment" : at]++
    }
    return { ...(await checkAndKeepDiary(folder, parcels, { isUpgraded: earlier !== program })), kills }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/**
 * Runs rounds with new parcels until the worker has been killed `kills` times, and yields the results of each round.
 * Aborting the signal kills the worker.
 */
export async function* torture(
  program: string,
  kills: number,
  parcels: number,
  signal = new AbortController().signal,
  programs: Programs = {}
): AsyncGenerator<Report> {
  for (let left = kills; left > 0;) {
    const report = await deliver(program, parcels, left, signal, programs)
    left -= Object.values(report.kills).reduce((sum, count) => sum + count, 0)
    yield report
  }
}
