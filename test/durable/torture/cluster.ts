/**
 * A torture test for several workers and one client that share a PostgreSQL server. Each process is randomly killed,
 * stopped, frozen or disconnected, and the server is sometimes restarted or locked. A process that ends is replaced, from
 * halfway on by a later workflow version.
 */
import { mkdtempSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { PgClient } from "@effect/sql-pg"
import { Effect, Redacted } from "effect"
import { startPooler } from "../pooler.ts"
import { type Server, startServer } from "../server.ts"
import type { Findings } from "./check.ts"
import { evictionTriggers } from "./evictions.ts"
import { filesOf, type Share } from "./orders.ts"
import { nameOf } from "./storage.ts"
import { checkAndKeepDiary, killAll, type Program, type Programs, random, start } from "./torture.ts"

/** The disruptions, called strikes, that a process can suffer. */
const strikes = ["killed", "stopped", "frozen", "cut off", "without server", "locked out"] as const

type Strike = (typeof strikes)[number]

/** The number of processes in a cluster. The last one is a client. */
export const size = 4

/** The minimum size of a finished parcel's ledger entries. */
const minBytesPerParcel = 1250

/**
 * A lease, in milliseconds, that is short enough for processes to lose their runs often. On a busy machine, that can
 * happen without a strike.
 */
export const shortLease = 500

interface Options extends Programs {
  /** Default: `shortLease`. */
  readonly lease?: number
  /** Whether the programs reach the server through PgBouncer in transaction mode. */
  readonly isPooled?: boolean
  readonly signal?: AbortSignal
}

/** The results of one round. */
export interface Report extends Findings {
  readonly strikes: Readonly<Record<Strike, number>>
}

const shuffled = <A>(all: ReadonlyArray<A>): ReadonlyArray<A> =>
  all
    .map((one) => ({ one, at: Math.random() }))
    .sort((one, other) => one.at - other.at)
    .map(({ one }) => one)

/** Executes a statement on a separate connection. */
const executeSql = (url: string, statement: string) =>
  Effect.runPromise(
    PgClient.PgClient.use((sql) => sql.unsafe(statement)).pipe(
      Effect.provide(PgClient.layer({ url: Redacted.make(url) }))
    )
  )

/**
 * Delivers `parcels` parcels while disrupting each process `times` times, and returns the results. If an earlier
 * release is given, its processes run first, until a deploy replaces them.
 */
const deliver = async (
  program: string,
  server: Server,
  url: string,
  database: string,
  parcels: number,
  times: number,
  { earlier, isAsync, isPooled = false, lease = shortLease, signal }: Options
): Promise<Report> => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-torture-"))
  await executeSql(server.url, `create database ${database}`)
  const directUrl = server.url.replace(/postgres$/, database)
  for (const statement of evictionTriggers) await executeSql(directUrl, statement)
  // Freezing a process must not use up a timeout, because that time does count.
  const paymentTimeout = 2 * lease + 2000
  const shared = { url: url.replace(/postgres$/, database), isPooled, lease, paymentTimeout, of: size }
  const counts = { killed: 0, stopped: 0, frozen: 0, "cut off": 0, "without server": 0, "locked out": 0 }
  const { ledger } = filesOf(folder)
  const started: Array<Program> = []
  /** Every kind of strike occurs equally often, across all processes. */
  const toCome = Array.from({ length: Math.ceil((times * size) / strikes.length) }, () => shuffled(strikes)).flat()
  let struck = 0
  let isOver = false
  let busy: Promise<unknown> = Promise.resolve()

  /** Queues an operation on the server, so that it cannot overlap with a restart. */
  const whenThere = (work: () => Promise<unknown>) => {
    busy = busy.then(() => isOver || work())
    return busy
  }

  const begin = (first: number, release = program) => {
    if (isOver) throw new Error("The torture has ended")
    const life = started.length
    const share: Share = { ...shared, first, isWorker: first < size - 1 }
    // From halfway on, new processes use the next workflow version.
    const version = struck * 2 < times * size ? 1 : 2
    const one = start(release, { folder, parcels, life, share, isAsync }, version)
    started.push(one)
    return { ...one, name: nameOf(life) }
  }

  const restart = async () => {
    for (const { cutOff } of started) cutOff()
    await server.stop()
    await sleep(random(lease))
    await server.start()
  }

  /** Keeps every process from storing a branch's result, for longer than the timeout of a payment. */
  const lockTable = () => {
    for (const { cutOff } of started) cutOff()
    const seconds = paymentTimeout / 1000 + 1
    const locking = `do $$ begin lock table sluice.sluice_part; perform pg_sleep(${seconds}); end $$`
    return executeSql(directUrl, locking)
  }

  const strike = async (one: Program & { readonly name: string }, how: Strike): Promise<void> => {
    if (how === "killed") one.kill("SIGKILL")
    else if (how === "stopped") one.kill("SIGTERM")
    else if (how === "frozen") {
      one.kill("SIGSTOP")
      await sleep(2 * lease)
      one.kill("SIGCONT")
    } else if (how === "cut off") {
      one.cutOff()
      const cut = `select pg_terminate_backend(pid) from pg_stat_activity where application_name = '${one.name}'`
      await whenThere(() => executeSql(server.url, cut))
    } else await whenThere(how === "locked out" ? lockTable : restart)
  }

  let ready = 0
  let stopped = 0

  /** Replaces a process of an earlier release, once all of them have stopped. */
  const deploy = async (first: number, release: string) => {
    const old = begin(first, release)
    await old.says("ready")
    ready++
    await old.until(() => ready === size && statSync(ledger).size >= (parcels * minBytesPerParcel) / 5)
    old.kill("SIGKILL")
    await old.ended
    stopped++
    while (stopped < size && !isOver) await sleep(10)
    return begin(first)
  }

  /**
   * Runs one process, disrupting and replacing it repeatedly. Returns the last replacement once its parcels are
   * delivered.
   */
  const torment = async (first: number) => {
    let one = earlier === undefined ? begin(first) : await deploy(first, earlier)
    // Strikes are triggered by the ledger's size, which spreads them over the work at any speed.
    const marks = Array.from({ length: times }, () => random(parcels * minBytesPerParcel * 0.9))
    for (const mark of marks.sort((one, other) => one - other)) {
      const how = toCome.pop()!
      await one.says("ready")
      await one.until(() => statSync(ledger).size >= mark)
      await strike(one, how)
      counts[how]++
      struck++
      if (how === "killed") await one.ended
      if (how !== "killed" && how !== "stopped") continue
      one = begin(first)
    }
    await one.says("delivered")
    return one
  }

  /** Ends all programs. Every wait for one of them then fails. */
  const end = () => {
    isOver = true
    return killAll(started)
  }

  signal?.addEventListener("abort", end)
  try {
    const last = await Promise.all(Array.from({ length: size }, (_, first) => torment(first)))
    for (const { kill } of last) kill("SIGINT")
    await Promise.all(last.map(({ ended }) => ended))
    const share = { ...shared, first: 0, isWorker: false }
    return {
      ...(await checkAndKeepDiary(folder, parcels, { share, isUpgraded: earlier !== undefined })),
      strikes: counts
    }
  } finally {
    signal?.removeEventListener("abort", end)
    await end()
    // The server may be in the middle of a restart.
    await Promise.allSettled([busy])
    rmSync(folder, { recursive: true })
  }
}

/**
 * Runs rounds with new parcels for `duration` milliseconds, and yields the results of each round. Aborting kills all
 * processes.
 */
export async function* tortureCluster(
  program: string,
  duration: number,
  parcels: number,
  times: number,
  options: Options
): AsyncGenerator<Report> {
  const end = Date.now() + duration
  const server = await startServer()
  const pooler = options.isPooled
    ? await startPooler(server.url, { default_pool_size: 20, server_lifetime: 5 })
    : undefined
  try {
    let round = 0
    do yield await deliver(program, server, (pooler ?? server).url, `round_${++round}`, parcels, times, options)
    while (Date.now() < end)
  } finally {
    await pooler?.end()
    await server.end()
  }
}
