/**
 * Kills a program that works on durable runs, starts it again until all of them have ended, and checks what has come of that.
 * When it is killed is random, and so are the answers that its runs are given.
 */
import { spawn } from "node:child_process"
import { mkdtempSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { Effect } from "effect"
import { rolldown } from "rolldown"
import { hasEnded, limited } from "../../support/children.ts"
import { extract } from "../../support/commits.ts"
import { check, type Findings } from "./check.ts"
import { fileLedger } from "./ledger.ts"
import { boundaries, filesOf, type Orders } from "./orders.ts"

/** A program that works. */
export interface Program {
  readonly pid: number
  readonly kill: (signal: NodeJS.Signals) => void
  /** Writes down that it is cut off from its server. */
  readonly cutOff: () => void
  /** Lets it go on that has halted. */
  readonly goOn: () => void
  /** The signal that has ended it; `undefined` when it had dealt with all parcels. */
  readonly ended: Promise<NodeJS.Signals | undefined>
  /** Waits until a condition holds. Fails if the program ends first, or after a long time. */
  readonly until: (holds: () => boolean) => Promise<void>
  /** Waits until it has said something. */
  readonly says: (what: string) => Promise<void>
}

/**
 * Makes a program of one file, which starts several times as fast, in a folder that `remove` removes. Its sources are those here, or of a
 * commit.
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
  const ledger = fileLedger(filesOf(orders.folder).ledger, orders.life)
  let output = ""
  const read = (chunk: Buffer) => {
    output += chunk.toString()
  }
  child.stdout.on("data", read)
  child.stderr.on("data", read)
  const ended = new Promise<NodeJS.Signals | undefined>((resolve, reject) => {
    child.on("close", (code, signal) => {
      // What is interrupted by a signal has a code of its own.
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

export const random = (below: number) => Math.floor(Math.random() * below)

export interface Programs {
  /** Program of an earlier release. */
  readonly earlier?: string | undefined
  /** Whether the handlers are async functions, in the releases that have them. */
  readonly isAsync?: boolean
}

/** What a torture has come to. */
export interface Report extends Findings {
  readonly kills: Readonly<Record<(typeof boundaries)[number] | "any moment", number>>
}

/**
 * Has so many parcels delivered by a program that is killed at most so many times; gives what was found. One of an earlier release begins, if
 * it is given, and comes back in every other life.
 */
const deliver = async (
  program: string,
  parcels: number,
  mostKills: number,
  signal: AbortSignal,
  { earlier = program, isAsync }: Programs
): Promise<Report> => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-torture-"))
  const kills = { worked: 0, committing: 0, committed: 0, taken: 0, "any moment": 0 }
  try {
    for (let life = 0; ; life++) {
      const isLast = life >= mostKills
      // Every other time it is killed by the clock, which hits SQLite and the system as well.
      const isAnyMoment = life % 2 === 0
      // The boundaries have their turns by the kills that are left, of all deliveries.
      const at = boundaries[Math.floor((mostKills - life) / 2) % boundaries.length]!
      const count = 1 + random(at === "taken" ? 3 : 100)
      const halt = isLast || isAnyMoment ? undefined : ({ at, count, signal: "SIGKILL" } as const)
      const { ended, kill, says } = start(isAnyMoment && !isLast ? earlier : program, {
        folder,
        parcels,
        life,
        halt,
        isAsync
      })
      const stop = () => kill("SIGKILL")
      signal.addEventListener("abort", stop)
      // An earlier release refuses the tables of a later one, and is never ready then.
      const mayRefuse = earlier !== program && life > 0
      const isReady = mayRefuse ? Promise.race([says("ready"), sleep(500)]) : says("ready")
      if (!isLast && isAnyMoment) void isReady.then(() => setTimeout(() => kill("SIGKILL"), random(100)))
      const isDone = (await ended) === undefined
      signal.removeEventListener("abort", stop)
      signal.throwIfAborted()
      if (isDone) break
      kills[isAnyMoment ? "any moment" : at]++
    }
    return { ...(await Effect.runPromise(check(folder, parcels))), kills }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/**
 * Goes on with new parcels until a program has been killed so many times; gives what was found each time. When the signal is aborted, no
 * program is left.
 */
export async function* torture(
  program: string,
  kills: number,
  parcels: number,
  signal = new AbortController().signal,
  programs: Programs = {}
): AsyncGenerator<Report> {
  for (let left = kills; left > 0; ) {
    const report = await deliver(program, parcels, left, signal, programs)
    left -= Object.values(report.kills).reduce((sum, count) => sum + count, 0)
    yield report
  }
}
