/**
 * The worker process for `bench/cluster.ts`. It executes durable runs on PostgreSQL, and performs the benchmark tasks
 * that it is sent.
 */
import { PgClient } from "@effect/sql-pg"
import { Array, Effect, Layer, ManagedRuntime, Redacted, References } from "effect"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import type { Load } from "./byHand.ts"
import { type Cost, costOf, runConcurrently } from "./cost.ts"
import { peers } from "./peers.ts"
import { Count, count, progress, Stay, stay, Wait, Walk, wait, walk } from "./workflows.ts"

/** `url` and `schema` locate the journal, and `lease` is in milliseconds. */
export interface Settings {
  readonly url: string
  readonly schema: string
  readonly lease: number
  /** The prefix for the ids of the runs that this process starts. */
  readonly name: string
}

/** A command from the benchmark to the worker process, which replies with `done` when it has finished. */
export type Task =
  | { readonly do: "count"; readonly load: Load }
  | { readonly do: "count by hand"; readonly load: Load }
  | { readonly do: "count by a peer"; readonly load: Load; readonly peer: keyof typeof peers }
  | { readonly do: "park" | "signal"; readonly from: number; readonly to: number }
  | { readonly do: "stay" }
  | { readonly do: "idle" }
  | { readonly do: "walk"; readonly steps: number }

/** A message from the worker process to the benchmark. Its timestamps come from `now()`. */
export type WorkerMessage =
  | { readonly _tag: "ready" }
  | { readonly _tag: "done"; readonly cost: Cost; readonly sent: ReadonlyArray<number>; readonly mebibytes: number }
  | { readonly _tag: "taken"; readonly at: number; readonly signal: number }
  | { readonly _tag: "arrived"; readonly at: number }
  | { readonly _tag: "interrupted"; readonly at: number }
  | { readonly _tag: "stepped"; readonly at: number; readonly key: string }

/** Returns the time in milliseconds, on a clock that all processes of a machine share. */
export const now = (): number => Number(process.hrtime.bigint()) / 1e6

const report = (message: WorkerMessage) => process.send!(message)

const work = ({ lease, name, schema, url }: Settings) => {
  progress.taken = (signal) => report({ _tag: "taken", at: now(), signal })
  progress.arrived = () => report({ _tag: "arrived", at: now() })
  progress.interrupted = () => report({ _tag: "interrupted", at: now() })
  progress.stepped = (key) => report({ _tag: "stepped", at: now(), key })

  const live = Layer.mergeAll(
    Durable.layer(count, { concurrency: 10_000 }),
    Durable.layer(wait),
    Durable.layer(stay, { shutdownTimeout: 0 }),
    Durable.layer(walk)
  ).pipe(
    Layer.provideMerge(PostgresJournal.layer({ schema, lease })),
    Layer.provideMerge(PgClient.layer({ url: Redacted.make(url) })),
    Layer.provideMerge(Layer.succeed(References.MinimumLogLevel, "Error"))
  )
  const runtime = ManagedRuntime.make(live)

  /** The baseline without an engine. It inserts all the rows from one turn of the event loop in a single statement. */
  const byHand = ({ payload, runs, states }: Load) =>
    Effect.gen(function* () {
      const sql = yield* PgClient.PgClient
      let queue: Array<readonly [run: string, seq: number, written: () => void]> = []
      let isBusy = false
      const flush = async () => {
        while (queue.length > 0) {
          const batch = queue
          queue = []
          const columns = [batch.map(([run]) => run), batch.map(([, seq]) => seq)]
          const insert =
            "insert into bench_step select run, seq, $3 from unnest($1::text[], $2::integer[]) as step (run, seq)"
          await Effect.runPromise(sql.unsafe(insert, [...columns, payload]))
          for (const [, , written] of batch) written()
        }
        isBusy = false
      }
      const write = (run: string, seq: number) =>
        new Promise<void>((resolve) => {
          queue.push([run, seq, resolve])
          if (!isBusy) setImmediate(flush)
          isBusy = true
        })
      const run = async (id: string) => {
        // One extra row stands for the run itself.
        for (let seq = 0; seq <= states; seq++) await write(id, seq)
      }
      yield* Effect.promise(() => Promise.all(Array.makeBy(runs, () => run(`${name}-${started++}`))))
    })
  let started = 0

  /** The competing engines, each started on first use. */
  const running = new Map<keyof typeof peers, ReturnType<(typeof peers)["DBOS"]>>()
  const byPeer = async (peer: keyof typeof peers, load: Load) => {
    const run = running.get(peer) ?? peers[peer](url)
    running.set(peer, run)
    const go = await run
    await Promise.all(Array.makeBy(load.runs, () => go(`${name}-${started++}`, load)))
  }

  const perform = Effect.fnUntraced(function* (task: Task, sent: Array<number>) {
    if (task.do === "idle") yield* Effect.sleep("3 seconds")
    else if (task.do === "stay") yield* Durable.start(Stay, 3)
    else if (task.do === "walk") yield* Durable.start(Walk, task.steps)
    else if (task.do === "count") {
      const { payload, runs, states } = task.load
      yield* runConcurrently(runs, () => Count.run({ left: states, text: payload }))
    } else if (task.do === "count by hand") yield* byHand(task.load)
    else if (task.do === "count by a peer") yield* Effect.promise(() => byPeer(task.peer, task.load))
    else if (task.do === "park") {
      const park = (n: number) => Durable.start(Wait, n, { id: `w-${n}` })
      yield* Effect.forEach(Array.range(task.from, task.to - 1), park, { concurrency: 100, discard: true })
    } else
      for (let n = task.from; n < task.to; n++) {
        sent.push(now())
        yield* Wait.signal(`w-${n}`, "Go", n)
        // Pause so that the run handles this signal before the next one is sent.
        yield* Effect.sleep(20)
      }
  })

  process.on("message", async (task: Task) => {
    const sent: Array<number> = []
    const cost = await runtime.runPromise(costOf(perform(task, sent)))
    globalThis.gc?.()
    report({ _tag: "done", cost, sent, mebibytes: process.memoryUsage().rss / 2 ** 20 })
  })
  process.on("SIGTERM", () => runtime.dispose().then(() => process.exit()))
  return runtime.runPromise(Effect.void)
}

if (process.send !== undefined) {
  await work(JSON.parse(process.argv[2]!))
  report({ _tag: "ready" })
}
