/**
 * Several programs that work on the runs of one server, and a client that has no handlers. Each of them is killed, told to stop,
 * frozen, and cut off from the server at random, which itself is away at times; whoever ends is replaced, from some time on by a later
 * version.
 */
import { mkdtempSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { PgClient } from "@effect/sql-pg"
import { Effect, Redacted } from "effect"
import { startPooler } from "../pooler.ts"
import { type Server, startServer } from "../server.ts"
import { check, type Findings } from "./check.ts"
import { filesOf, type Share } from "./orders.ts"
import { nameOf } from "./storage.ts"
import { killAll, type Program, type Programs, random, start } from "./torture.ts"

/** What can happen to a program. */
const strikes = ["killed", "stopped", "frozen", "cut off", "without server"] as const

type Strike = (typeof strikes)[number]

/** How many programs a cluster has; the last one is a client. */
export const size = 4

/** How many bytes the ledger has of a parcel at least, when that has been dealt with. */
const ofParcel = 1000

/** Lease that lets a process lose its runs often, in milliseconds. On a busy machine, that can happen without a strike. */
export const shortLease = 500

interface Options extends Programs {
  /** Default: `shortLease`. */
  readonly lease?: number
  /** Whether the programs reach the server through PgBouncer in transaction mode. */
  readonly isPooled?: boolean
  readonly signal?: AbortSignal
}

/** What a torture has come to. */
export interface Report extends Findings {
  readonly strikes: Readonly<Record<Strike, number>>
}

const shuffled = <A>(all: ReadonlyArray<A>): ReadonlyArray<A> =>
  all
    .map((one) => ({ one, at: Math.random() }))
    .sort((one, other) => one.at - other.at)
    .map(({ one }) => one)

/** Has the server do something, on a connection of its own. */
const tell = (url: string, statement: string) =>
  Effect.runPromise(
    PgClient.PgClient.use((sql) => sql.unsafe(statement)).pipe(
      Effect.provide(PgClient.layer({ url: Redacted.make(url) }))
    )
  )

/**
 * Has so many parcels delivered while each program is struck so many times; gives what was found. Those of an earlier release begin, if it is
 * given, until a deploy replaces them.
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
  await tell(server.url, `create database ${database}`)
  const shared = { url: url.replace(/postgres$/, database), isPooled, lease, of: size }
  const counts = { killed: 0, stopped: 0, frozen: 0, "cut off": 0, "without server": 0 }
  const { ledger } = filesOf(folder)
  const started: Array<Program> = []
  /** All kinds of strikes have their turns, whichever program it is. */
  const toCome = Array.from({ length: Math.ceil((times * size) / strikes.length) }, () => shuffled(strikes)).flat()
  let struck = 0
  let isOver = false
  let busy: Promise<unknown> = Promise.resolve()

  /** Does something with the server when it is there. */
  const whenThere = (work: () => Promise<unknown>) => {
    busy = busy.then(() => isOver || work())
    return busy
  }

  const begin = (first: number, release = program) => {
    if (isOver) throw new Error("The torture has ended")
    const life = started.length
    const share: Share = { ...shared, first, isWorker: first < size - 1 }
    // From the middle on, whoever begins is of the next version.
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
      await whenThere(() => tell(server.url, cut))
    } else await whenThere(restart)
  }

  let ready = 0
  let isUpgraded = false

  /** Replaces a program of an earlier release. The first new one upgrades the tables, while the others still work and are refused. */
  const deploy = async (first: number, release: string) => {
    const old = begin(first, release)
    await old.says("ready")
    ready++
    await old.until(() =>
      first === 0 ? ready === size && statSync(ledger).size >= (parcels * ofParcel) / 5 : isUpgraded
    )
    old.kill("SIGKILL")
    await old.ended
    const one = begin(first)
    await one.says("ready")
    isUpgraded = true
    return one
  }

  /** Has one of the programs work, and strikes it; gives the one that is there in the end, when its parcels are delivered. */
  const torment = async (first: number) => {
    let one = earlier === undefined ? begin(first) : await deploy(first, earlier)
    // They are spread over the work, however fast that goes.
    const marks = Array.from({ length: times }, () => random(parcels * ofParcel * 0.9))
    for (const mark of marks.sort((one, other) => one - other)) {
      const how = toCome.pop()!
      await one.says("ready")
      await one.until(() => statSync(ledger).size >= mark)
      await strike(one, how)
      counts[how]++
      struck++
      if (how === "killed") await one.ended
      if (how !== "killed" && how !== "stopped") continue
      if (earlier !== undefined) {
        // It refuses the tables of a later release, and never works.
        const back = begin(first, earlier)
        await Promise.race([back.says("ready"), sleep(2 * lease)])
        back.kill("SIGKILL")
        await back.ended
      }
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
    // The ledger says nothing of this: whoever is still there has had the time to hear of all that happened to it.
    for (const { kill } of last) kill("SIGINT")
    await Promise.all(last.map(({ ended }) => ended))
    const share = { ...shared, first: 0, isWorker: false }
    return { ...(await Effect.runPromise(check(folder, parcels, share))), strikes: counts }
  } finally {
    signal?.removeEventListener("abort", end)
    await end()
    // The server may be in the middle of a restart.
    await Promise.allSettled([busy])
    rmSync(folder, { recursive: true })
  }
}

/** Goes on with new parcels until the time is up, in milliseconds; gives what was found each time. An abort leaves no program. */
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
