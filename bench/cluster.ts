/**
 * Benchmarks durable runs on PostgreSQL with 1, 2 and 4 processes, against hand-written inserts and against other
 * engines. It also measures the overhead of a connection pooler, and how soon runs resume after a crash, a database
 * outage or a failover.
 *
 * `npm run bench -- cluster` prints one table per measurement, and arguments filter the tables by name. The database and
 * the workers share one machine. Figures are medians, with the worst value in brackets.
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { PgClient } from "@effect/sql-pg"
import { Effect, Layer, Redacted } from "effect"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { startAddress } from "../test/durable/address.ts"
import { startPooler } from "../test/durable/pooler.ts"
import { startServer } from "../test/durable/server.ts"
import { atMost } from "./budgets.ts"
import type { Load } from "./byHand.ts"
import { measureCapacity } from "./capacity.ts"
import { now, type Settings, type Task, type WorkerMessage } from "./clusterProcess.ts"
import { formatSpread } from "./cost.ts"
import { median } from "./harness.ts"
import type { peers } from "./peers.ts"
import { withAsyncFunctions } from "./promises/table.ts"
import { Walk } from "./workflows.ts"

const rounds = Number(process.env.BENCH_ROUNDS ?? 3)

const postgres = await startServer({ safe: true })

type MessageWithTag<Tag extends WorkerMessage["_tag"]> = Extract<WorkerMessage, { readonly _tag: Tag }>

/** Controls a child process that executes runs. */
class Worker {
  private readonly inbox: Array<WorkerMessage> = []
  private readonly child
  private readonly ended: Promise<unknown>

  constructor(settings: Settings) {
    this.child = fork(join(import.meta.dirname, "clusterProcess.ts"), [JSON.stringify(settings)], {
      // The DBOS client triggers deprecation warnings.
      execArgv: ["--expose-gc", "--no-deprecation"]
    })
    this.ended = once(this.child, "exit")
    this.child.on("message", (message: WorkerMessage) => this.inbox.push(message))
  }

  /** Removes and returns the child process's oldest message with this tag, waiting for one if necessary. */
  async receive<Tag extends WorkerMessage["_tag"]>(tag: Tag): Promise<MessageWithTag<Tag>> {
    while (true) {
      const at = this.inbox.findIndex(({ _tag }) => _tag === tag)
      // The cast is sound: the message was found by its tag.
      if (at >= 0) return this.inbox.splice(at, 1)[0] as MessageWithTag<Tag>
      await once(this.child, "message")
    }
  }

  unreadMessages<Tag extends WorkerMessage["_tag"]>(tag: Tag): ReadonlyArray<MessageWithTag<Tag>> {
    return this.inbox.filter((message): message is MessageWithTag<Tag> => message._tag === tag)
  }

  async perform(task: Task): Promise<MessageWithTag<"done">> {
    this.child.send(task)
    return this.receive("done")
  }

  sendSignal(signal: NodeJS.Signals): number {
    const at = now()
    this.child.kill(signal)
    return at
  }

  async end(): Promise<void> {
    this.child.kill("SIGKILL")
    await this.ended
  }
}

let schemas = 0

/** Starts `count` worker processes on a new database schema, calls `use`, and then kills them. */
const withWorkers = async <A>(
  { count, lease = 10_000, url = postgres.url }: { readonly count: number } & Partial<Pick<Settings, "lease" | "url">>,
  use: (workers: ReadonlyArray<Worker>, schema: string) => Promise<A>
): Promise<A> => {
  const schema = `bench_${++schemas}`
  const workers: Array<Worker> = []
  try {
    for (let n = 0; n < count; n++) {
      const worker = new Worker({ url, schema, lease, name: `${schema}-${n}` })
      workers.push(worker)
      await worker.receive("ready")
    }
    // Each process needs time to discover the others.
    await sleep(500)
    return await use(workers, schema)
  } finally {
    await Promise.all(workers.map((worker) => worker.end()))
  }
}

type Table = ReadonlyArray<Readonly<Record<string, string | number>>>

const query = (statement: string, url = postgres.url) =>
  Effect.runPromise(
    PgClient.PgClient.use((client) => client.unsafe<{ readonly pid: number }>(statement)).pipe(
      Effect.provide(PgClient.layer({ url: Redacted.make(url) }))
    )
  )

/** Returns the CPU time that PostgreSQL's processes have used so far, in milliseconds. */
const serverTime = async (): Promise<number> => {
  const ticks = (await query("select pid from pg_stat_activity")).map(({ pid }) => {
    try {
      const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]!.split(" ")
      return Number(fields[11]) + Number(fields[12])
    } catch {
      // The backend process that answered our query has already exited.
      return 0
    }
  })
  return ticks.reduce((sum, count) => sum + count, 0) * 10
}

interface Measurement {
  readonly perSecond: number
  /** CPU time per operation, in the worker processes and in PostgreSQL. */
  readonly workerMicros: number
  readonly serverMicros: number
}

const measure = async (workers: ReadonlyArray<Worker>, task: Task, operations: number): Promise<Measurement> => {
  const before = await serverTime()
  const done = await Promise.all(workers.map((worker) => worker.perform(task)))
  const all = operations * workers.length
  return {
    perSecond: (all * 1000) / Math.max(...done.map(({ cost }) => cost.wall)),
    workerMicros: (done.reduce((sum, { cost }) => sum + cost.processor, 0) * 1000) / all,
    serverMicros: (((await serverTime()) - before) * 1000) / all
  }
}

/** The engines to compare, by name. Each function turns a workload into a task for a worker process. */
type Subjects = Readonly<Record<string, (load: Load) => Task>>

const ours: Subjects = {
  Sluice: (load) => ({ do: "count", load }),
  "by hand": (load) => ({ do: "count by hand", load })
}

/**
 * Measures each engine's throughput in turn: completed runs per second if `perRun` is set, and otherwise transitions
 * per second.
 */
const compare = async (load: Load, perRun: boolean, subjects = ours, counts = [1, 2, 4]): Promise<Table> => {
  const rows: Array<Table[number]> = []
  for (const count of counts)
    await withWorkers({ count }, async (workers) => {
      const operations = perRun ? load.runs : load.runs * load.states
      const works = new Map<string, Array<Measurement>>(Object.keys(subjects).map((name) => [name, []]))
      for (let round = -1; round < rounds; round++)
        for (const [name, all] of works) {
          const work = await measure(workers, subjects[name]!(load), operations)
          if (round >= 0) all.push(work)
        }
      for (const [name, all] of works)
        rows.push({
          processes: count,
          "runs at once in each": load.runs,
          by: name,
          "a second": formatSpread(
            all.map(({ perSecond }) => perSecond),
            "lowest"
          ),
          "µs of processor": formatSpread(all.map(({ workerMicros }) => workerMicros)),
          "of the server": formatSpread(all.map(({ serverMicros }) => serverMicros))
        })
    })
  return rows
}

const transitions = async (): Promise<Table> => [
  ...(await compare({ runs: 1, states: 200, payload: "x" }, false)),
  ...(await compare({ runs: 100, states: 100, payload: "x" }, false))
]

const fiveStates = () => compare({ runs: 500, states: 5, payload: "x" }, true)

const againstOtherEngines = async (): Promise<Table> => {
  const byPeer = (peer: keyof typeof peers) => (load: Load) => ({ do: "count by a peer", load, peer }) as const
  const all = { ...ours, "Effect's workflows": byPeer("Effect's workflows"), DBOS: byPeer("DBOS") }
  return [
    ...(await compare({ runs: 1, states: 100, payload: "x" }, false, all, [1])),
    ...(await compare({ runs: 100, states: 20, payload: "x" }, false, all, [1])),
    ...(await compare({ runs: 100, states: 5, payload: "x" }, true, all, [1]))
  ]
}

/** Has the first worker send 200 signals, and reports how long the waiting runs take to handle them, on any worker. */
const signalDelays = async (workers: ReadonlyArray<Worker>, from: number): Promise<string> => {
  const { sent } = await workers[0]!.perform({ do: "signal", from, to: from + 200 })
  const delays = workers
    .flatMap((worker) => worker.unreadMessages("taken"))
    .flatMap(({ at, signal }) => (signal < from ? [] : [at - sent[signal - from]!]))
  return `${formatSpread(delays, "highest", 1)} of ${delays.length}`
}

/** Measures the time, memory and idle CPU that many parked runs cost. */
const parked = async (): Promise<Table> => {
  const rows: Array<Table[number]> = []
  for (const [count, runs] of [
    [1, 5000],
    [1, 100_000],
    [2, 100_000],
    [4, 100_000]
  ] as const)
    await withWorkers({ count }, async (workers) => {
      const before = await Promise.all(workers.map((worker) => worker.perform({ do: "idle" })))
      const share = runs / count
      const parking = workers.map((worker, n) => worker.perform({ do: "park", from: n * share, to: (n + 1) * share }))
      const done = await Promise.all(parking)
      const idle = await Promise.all(workers.map((worker) => worker.perform({ do: "idle" })))
      rows.push({
        processes: count,
        parked: runs,
        seconds: (Math.max(...done.map(({ cost }) => cost.wall)) / 1000).toFixed(1),
        "MiB more in each": Math.max(...idle.map(({ mebibytes }, n) => mebibytes - before[n]!.mebibytes)).toFixed(0),
        "% of a core idle": ((100 * idle[0]!.cost.processor) / idle[0]!.cost.wall).toFixed(2),
        "ms from a signal to its state": await signalDelays(workers, 0)
      })
    })
  return rows
}

/** Measures whether active runs slow down as the number of parked runs grows to a million. */
const growth = (): Promise<Table> =>
  withWorkers({ count: 1 }, async (workers, schema) => {
    const rows: Array<Table[number]> = []
    await workers[0]!.perform({ do: "park", from: 0, to: 1 })
    // Give the run time to park, so that its row can be copied.
    await workers[0]!.perform({ do: "idle" })
    let waiting = 1
    for (const size of [10_000, 100_000, 1_000_000]) {
      const same = "version, input, started_at, tags, priority, status, since, waits_for, notes, seq, place, recoveries"
      await query(`with copy as (
        insert into ${schema}.sluice_run (workflow, id, ${same})
        select workflow, 'w-' || i, ${same} from ${schema}.sluice_run cross join generate_series(${waiting}, ${size - 1}) as i
        where id = 'w-0' returning *
      ) insert into ${schema}.sluice_step select n, 0, place, input, started_at, version from copy`)
      await query("vacuum analyze")
      // Flush the copied rows now, so that their disk writes do not distort the measurement.
      await query("checkpoint")
      const load = { runs: 100, states: 100, payload: "x" }
      const works: Array<Measurement> = []
      for (let round = -1; round < rounds; round++) {
        const work = await measure(workers, { do: "count", load }, load.runs * load.states)
        if (round >= 0) works.push(work)
      }
      rows.push({
        "runs that wait": size,
        "transitions a second": formatSpread(
          works.map(({ perSecond }) => perSecond),
          "lowest"
        ),
        "µs of processor": formatSpread(works.map(({ workerMicros }) => workerMicros)),
        "of the server": formatSpread(works.map(({ serverMicros }) => serverMicros)),
        "ms from a signal to its state": await signalDelays(workers, waiting)
      })
      waiting = size
    }
    return rows
  })

/** Measures the time until another process restarts the step of a process that was killed, stopped or frozen. */
const takeover = async (): Promise<Table> => {
  const rows: Array<Table[number]> = []
  for (const [signal, lease] of [
    ["SIGKILL", 10_000],
    ["SIGTERM", 10_000],
    ["SIGSTOP", 1000],
    ["SIGSTOP", 5000]
  ] as const) {
    const delays: Array<number> = []
    const interruptions: Array<number> = []
    for (let round = 0; round < rounds; round++)
      await withWorkers({ count: 2, lease }, async ([first, second]) => {
        // Warms up the second process: in production, a process that takes over has already run for some time.
        await second!.perform({ do: "count", load: { runs: 100, states: 20, payload: "x" } })
        await first!.perform({ do: "stay" })
        await first!.receive("arrived")
        const signalledAt = first!.sendSignal(signal)
        delays.push((await second!.receive("arrived")).at - signalledAt)
        if (signal !== "SIGSTOP") return
        const woken = first!.sendSignal("SIGCONT")
        interruptions.push((await first!.receive("interrupted")).at - woken)
      })
    rows.push({
      signal,
      "lease in s": lease / 1000,
      "ms until another one continues": formatSpread(delays),
      "ms from SIGCONT until it stops": interruptions.length === 0 ? "" : formatSpread(interruptions)
    })
  }
  return rows
}

/** Stops PostgreSQL for a while, and measures how soon runs resume and how many steps are repeated. */
const outage = async (): Promise<Table> => {
  const rows: Array<Table[number]> = []
  for (const seconds of [1, 10, 60])
    await withWorkers({ count: 2 }, async (workers) => {
      await Promise.all(workers.map((worker) => worker.perform({ do: "walk", steps: 100_000 })))
      await sleep(500)
      await postgres.stop()
      await sleep(seconds * 1000)
      await postgres.start()
      const back = now()
      await sleep(3000)
      const steps = workers.map((worker) => worker.unreadMessages("stepped"))
      const first = steps.map((all) => all.find(({ at }) => at > back)?.at ?? Number.POSITIVE_INFINITY)
      const keys = steps.flat().map(({ key }) => key)
      rows.push({
        "seconds away": seconds,
        "ms until runs continue": Math.max(...first.map((at) => at - back)).toFixed(0),
        "states begun again": keys.length - new Set(keys).size
      })
    })
  return rows
}

/** Measures the time from a client starting a run until a worker begins its first step. */
const startDelays = (url: string): Promise<Array<number>> =>
  withWorkers({ count: 1, url }, async ([worker], schema) => {
    const client = Durable.client(Walk).pipe(
      Layer.provide(PostgresJournal.layer({ schema })),
      Layer.provide(PgClient.layer({ url: Redacted.make(url) }))
    )
    const delay = Effect.gen(function* () {
      yield* Effect.sleep(100 + 200 * Math.random())
      const began = now()
      yield* Durable.start(Walk, 0)
      return (yield* Effect.promise(() => worker!.receive("stepped"))).at - began
    })
    return Effect.runPromise(Effect.provide(Effect.replicateEffect(delay, 10 * rounds), client))
  })

/** Measures workers behind PgBouncer in transaction mode, and shows each result next to its budget. */
const pooled = async (): Promise<Table> => {
  const { end, url } = await startPooler(postgres.url, { default_pool_size: 10 })
  const row = (what: string, figures: ReadonlyArray<number>, budget: number, digits = 0) => ({
    what,
    measured: formatSpread(figures, "highest", digits),
    budget: atMost(budget, median(figures))
  })
  const rows = [row("ms until a start is taken up", await startDelays(url), 500)]

  const lease = 3000
  for (const signal of ["SIGKILL", "SIGSTOP"] as const) {
    const delays: Array<number> = []
    for (let round = 0; round < rounds; round++)
      await withWorkers({ count: 2, lease, url }, async ([first, second]) => {
        await first!.perform({ do: "stay" })
        await first!.receive("arrived")
        const signalledAt = first!.sendSignal(signal)
        delays.push((await second!.receive("arrived")).at - signalledAt)
      })
    rows.push(row(`ms until another one continues after ${signal}, with a lease of ${lease}`, delays, lease + 1000))
  }

  const load = { runs: 100, states: 100, payload: "x" }
  const ratios: Array<number> = []
  await withWorkers({ count: 1 }, (direct) =>
    withWorkers({ count: 1, url }, async (behind) => {
      for (let round = -1; round < 3 * rounds; round++) {
        const [directResult, pooledResult] = [
          await measure(direct, { do: "count", load }, 1),
          await measure(behind, { do: "count", load }, 1)
        ]
        if (round >= 0) ratios.push(directResult.perSecond / pooledResult.perSecond)
      }
    })
  )
  await end()
  return [...rows, row("time of a transition among 100 runs, as a multiple of the direct one", ratios, 1.2, 2)]
}

/** Measures how soon all runs resume after a failover to a replica that is missing their latest steps. */
const failover = async (): Promise<Table> => {
  const rows: Array<Table[number]> = []
  const lease = 2000
  for (const isPooled of [false, true])
    for (const primaryCondition of ["is dead", "is silent", "still writes"] as const) {
      const primary = await startServer()
      const replica = await startServer({ follows: primary.url })
      const poolers = isPooled ? [await startPooler(primary.url), await startPooler(replica.url)] : []
      const [before = primary, after = replica] = poolers
      const address = await startAddress(before.url)
      await withWorkers({ count: 2, lease, url: address.url }, async (workers, schema) => {
        await Promise.all(workers.map((worker) => worker.perform({ do: "walk", steps: 100_000 })))
        await sleep(500)
        await replica.promote()
        await query(
          `create table promoted as select run, max(seq) + 1 as seq from ${schema}.sluice_step group by run`,
          replica.url
        )
        await sleep(500)
        if (primaryCondition === "is dead") await primary.crash()
        if (primaryCondition === "is silent") address.silence()
        address.pointTo(after.url)
        const moved = now()
        const stalledRunsQuery = `select * from promoted except select run, seq from ${schema}.sluice_step`
        while ((await query(stalledRunsQuery, replica.url)).length > 0 && now() - moved < 60_000) await sleep(50)
        const delayMillis = now() - moved
        rows.push({
          route: isPooled ? "pooler" : "direct",
          "the old primary": primaryCondition,
          "ms until all runs continue": delayMillis.toFixed(0),
          budget: atMost(2 * lease, delayMillis)
        })
      })
      for (const { end } of [address, ...poolers, replica, primary]) await end()
    }
  return rows
}

const tables = {
  transitions,
  "five states": fiveStates,
  peers: againstOtherEngines,
  "async functions": () => withAsyncFunctions(postgres.url, rounds),
  capacity: () => measureCapacity(postgres.url, serverTime),
  parked,
  growth,
  takeover,
  away: outage,
  pooled,
  failover
}

await query("create table bench_step (run text, seq integer, payload text, primary key (run, seq))")
const words = process.argv.length > 2 ? process.argv.slice(2) : [""]
for (const [name, make] of Object.entries(tables)) {
  if (!words.some((word) => name.includes(word))) continue
  console.log(name)
  console.table(await make())
}
await postgres.end()
