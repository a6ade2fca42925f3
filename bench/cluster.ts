/**
 * Cost of durable runs in PostgreSQL with 1, 2 and 4 processes, beside the same rows written by hand and beside other engines. It also
 * measures the time until runs continue, after their process has ended, an outage of the server, or a failover; and the cost of a pooler.
 *
 * `npm run bench:cluster` prints a table for each measurement. Words after the command choose the tables. The server and the processes
 * share one machine. Figures are medians, with the worst figure in brackets.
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
import type { Load } from "./byHand.ts"
import { now, type Said, type Settings, type Task } from "./clusterProcess.ts"
import { spread } from "./cost.ts"
import type { peers } from "./peers.ts"
import { withAsyncFunctions } from "./promises/table.ts"
import { Walk } from "./workflows.ts"

const rounds = Number(process.env.BENCH_ROUNDS ?? 3)

const postgres = await startServer({ safe: true })

type SaidOf<Tag extends Said["_tag"]> = Extract<Said, { readonly _tag: Tag }>

/** A process that executes runs. */
class Worker {
  private readonly said: Array<Said> = []
  private readonly child
  private readonly ended: Promise<unknown>

  constructor(settings: Settings) {
    this.child = fork(join(import.meta.dirname, "clusterProcess.ts"), [JSON.stringify(settings)], {
      // The client of DBOS causes deprecation warnings.
      execArgv: ["--expose-gc", "--no-deprecation"]
    })
    this.ended = once(this.child, "exit")
    this.child.on("message", (said: Said) => this.said.push(said))
  }

  /** Removes and returns the oldest message of the process with this tag. Waits until there is one. */
  async hear<Tag extends Said["_tag"]>(tag: Tag): Promise<SaidOf<Tag>> {
    while (true) {
      const at = this.said.findIndex(({ _tag }) => _tag === tag)
      // The cast is sound: the message was found by its tag.
      if (at >= 0) return this.said.splice(at, 1)[0] as SaidOf<Tag>
      await once(this.child, "message")
    }
  }

  /** Returns the messages with this tag that `hear` has not removed. */
  all<Tag extends Said["_tag"]>(tag: Tag): ReadonlyArray<SaidOf<Tag>> {
    return this.said.filter((one): one is SaidOf<Tag> => one._tag === tag)
  }

  async perform(task: Task): Promise<SaidOf<"done">> {
    this.child.send(task)
    return this.hear("done")
  }

  /** Sends a signal to the process, and returns the time of sending. */
  strike(signal: NodeJS.Signals): number {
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

/** Calls `use` with `count` processes that share a new schema. Ends the processes afterwards. */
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
      await worker.hear("ready")
    }
    // Each process needs time to discover the others.
    await sleep(500)
    return await use(workers, schema)
  } finally {
    await Promise.all(workers.map((worker) => worker.end()))
  }
}

type Table = ReadonlyArray<Readonly<Record<string, string | number>>>

/** Executes a statement in the server. */
const query = (statement: string, url = postgres.url) =>
  Effect.runPromise(
    PgClient.PgClient.use((client) => client.unsafe<{ readonly pid: number }>(statement)).pipe(
      Effect.provide(PgClient.layer({ url: Redacted.make(url) }))
    )
  )

/** Returns the processor time that the processes of the server have used, in milliseconds. */
const serverTime = async (): Promise<number> => {
  const ticks = (await query("select pid from pg_stat_activity")).map(({ pid }) => {
    try {
      const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]!.split(" ")
      return Number(fields[11]) + Number(fields[12])
    } catch {
      // The process that answered the query has ended.
      return 0
    }
  })
  return ticks.reduce((sum, some) => sum + some, 0) * 10
}

/** Cost of the operations that all processes have done together. */
interface Work {
  readonly perSecond: number
  /** Processor time of one operation, in microseconds: `here` in the workers, `there` in the server. */
  readonly here: number
  readonly there: number
}

const measure = async (workers: ReadonlyArray<Worker>, task: Task, operations: number): Promise<Work> => {
  const before = await serverTime()
  const done = await Promise.all(workers.map((worker) => worker.perform(task)))
  const all = operations * workers.length
  return {
    perSecond: (all * 1000) / Math.max(...done.map(({ cost }) => cost.wall)),
    here: (done.reduce((sum, { cost }) => sum + cost.processor, 0) * 1000) / all,
    there: (((await serverTime()) - before) * 1000) / all
  }
}

/** Engines to compare, each with a function that makes its task for a load. */
type Subjects = Readonly<Record<string, (load: Load) => Task>>

const ours: Subjects = {
  Sluice: (load) => ({ do: "count", load }),
  "by hand": (load) => ({ do: "count by hand", load })
}

/** Measures runs that go from state to state, for each subject in turn. */
const compare = async (load: Load, perRun: boolean, subjects = ours, counts = [1, 2, 4]): Promise<Table> => {
  const rows: Array<Table[number]> = []
  for (const count of counts)
    await withWorkers({ count }, async (workers) => {
      const operations = perRun ? load.runs : load.runs * load.states
      const works = new Map<string, Array<Work>>(Object.keys(subjects).map((name) => [name, []]))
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
          "a second": spread(
            all.map(({ perSecond }) => perSecond),
            "lowest"
          ),
          "µs of processor": spread(all.map(({ here }) => here)),
          "of the server": spread(all.map(({ there }) => there))
        })
    })
  return rows
}

const transitions = async (): Promise<Table> => [
  ...(await compare({ runs: 1, states: 200, payload: "x" }, false)),
  ...(await compare({ runs: 100, states: 100, payload: "x" }, false))
]

const fiveStates = () => compare({ runs: 500, states: 5, payload: "x" }, true)

/** Measures the same runs beside other engines, in one process. */
const besidePeers = async (): Promise<Table> => {
  const byPeer = (peer: keyof typeof peers) => (load: Load) => ({ do: "count by a peer", load, peer }) as const
  const all = { ...ours, "Effect's workflows": byPeer("Effect's workflows"), DBOS: byPeer("DBOS") }
  return [
    ...(await compare({ runs: 1, states: 100, payload: "x" }, false, all, [1])),
    ...(await compare({ runs: 100, states: 20, payload: "x" }, false, all, [1])),
    ...(await compare({ runs: 100, states: 5, payload: "x" }, true, all, [1]))
  ]
}

/** Sends signals from the first process to waiting runs. Returns the delays until the runs continue, in any process. */
const signalDelays = async (workers: ReadonlyArray<Worker>, from: number): Promise<string> => {
  const { sent } = await workers[0]!.perform({ do: "signal", from, to: from + 200 })
  const delays = workers
    .flatMap((worker) => worker.all("taken"))
    .flatMap(({ at, signal }) => (signal < from ? [] : [at - sent[signal - from]!]))
  return `${spread(delays, "highest", 1)} of ${delays.length}`
}

/** Measures runs that wait for a signal. */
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

/** Measures the cost of runs beside many waiting runs. */
const growth = (): Promise<Table> =>
  withWorkers({ count: 1 }, async (workers, schema) => {
    const rows: Array<Table[number]> = []
    await workers[0]!.perform({ do: "park", from: 0, to: 1 })
    // After this pause the run waits, and can be copied.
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
      // Otherwise the disk is still busy with the copies.
      await query("checkpoint")
      const load = { runs: 100, states: 100, payload: "x" }
      const works: Array<Work> = []
      for (let round = -1; round < rounds; round++) {
        const work = await measure(workers, { do: "count", load }, load.runs * load.states)
        if (round >= 0) works.push(work)
      }
      rows.push({
        "runs that wait": size,
        "transitions a second": spread(
          works.map(({ perSecond }) => perSecond),
          "lowest"
        ),
        "µs of processor": spread(works.map(({ here }) => here)),
        "of the server": spread(works.map(({ there }) => there)),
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
        await first!.hear("arrived")
        const struck = first!.strike(signal)
        delays.push((await second!.hear("arrived")).at - struck)
        if (signal !== "SIGSTOP") return
        const woken = first!.strike("SIGCONT")
        interruptions.push((await first!.hear("interrupted")).at - woken)
      })
    rows.push({
      signal,
      "lease in s": lease / 1000,
      "ms until another one continues": spread(delays),
      "ms from SIGCONT until it stops": interruptions.length === 0 ? "" : spread(interruptions)
    })
  }
  return rows
}

/** Measures the effect of an outage of the server on runs that go from state to state. */
const away = async (): Promise<Table> => {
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
      const steps = workers.map((worker) => worker.all("stepped"))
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

/** Measures the time from a start by a process without handlers until a worker has executed the first step. */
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
      return (yield* Effect.promise(() => worker!.hear("stepped"))).at - began
    })
    return Effect.runPromise(Effect.provide(Effect.replicateEffect(delay, 10 * rounds), client))
  })

/** Holds processes behind PgBouncer in transaction mode against their bars. */
const pooled = async (): Promise<Table> => {
  const { end, url } = await startPooler(postgres.url, { default_pool_size: 10 })
  const row = (what: string, figures: ReadonlyArray<number>, bar: number, digits = 0) => ({
    what,
    measured: spread(figures, "highest", digits),
    "bar, at most": bar
  })
  const rows = [row("ms until a start is taken up", await startDelays(url), 500)]

  const lease = 3000
  for (const signal of ["SIGKILL", "SIGSTOP"] as const) {
    const delays: Array<number> = []
    for (let round = 0; round < rounds; round++)
      await withWorkers({ count: 2, lease, url }, async ([first, second]) => {
        await first!.perform({ do: "stay" })
        await first!.hear("arrived")
        const struck = first!.strike(signal)
        delays.push((await second!.hear("arrived")).at - struck)
      })
    rows.push(row(`ms until another one continues after ${signal}, with a lease of ${lease}`, delays, lease + 1000))
  }

  const load = { runs: 100, states: 100, payload: "x" }
  const ratios: Array<number> = []
  await withWorkers({ count: 1 }, (direct) =>
    withWorkers({ count: 1, url }, async (behind) => {
      for (let round = -1; round < 3 * rounds; round++) {
        const [one, other] = [
          await measure(direct, { do: "count", load }, 1),
          await measure(behind, { do: "count", load }, 1)
        ]
        if (round >= 0) ratios.push(one.perSecond / other.perSecond)
      }
    })
  )
  await end()
  return [...rows, row("time of a transition among 100 runs, as a multiple of the direct one", ratios, 1.2, 2)]
}

/** Measures the time until all runs continue on a promoted replica that lacks their last steps. */
const failover = async (): Promise<Table> => {
  const rows: Array<Table[number]> = []
  const lease = 2000
  for (const isPooled of [false, true])
    for (const fate of ["is dead", "is silent", "still writes"] as const) {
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
        if (fate === "is dead") await primary.crash()
        if (fate === "is silent") address.silence()
        address.pointTo(after.url)
        const moved = now()
        const still = `select * from promoted except select run, seq from ${schema}.sluice_step`
        while ((await query(still, replica.url)).length > 0 && now() - moved < 60_000) await sleep(50)
        rows.push({
          route: isPooled ? "pooler" : "direct",
          "the old primary": fate,
          "ms until all runs continue": (now() - moved).toFixed(0),
          "bar, at most": 2 * lease
        })
      })
      for (const { end } of [address, ...poolers, replica, primary]) await end()
    }
  return rows
}

const tables = {
  transitions,
  "five states": fiveStates,
  peers: besidePeers,
  "async functions": () => withAsyncFunctions(postgres.url, rounds),
  parked,
  growth,
  takeover,
  away,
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
