/**
 * Measures the cost of a split in a durable run, including storing the summary of its branches. Times are CPU time,
 * which for PostgreSQL includes the server.
 *
 * To compare with another build of Sluice, such as the last release, set `BENCH_BESIDE` to its folder. The builds then
 * alternate in this process, and the table shows their ratio.
 */
import { readFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { pathToFileURL } from "node:url"
import pg from "pg"
import { startServer } from "../test/durable/server.ts"
import { formatSpread } from "./cost.ts"

const rounds = Number(process.env.BENCH_ROUNDS ?? 7)

/** For each kind of step, the number of concurrent runs and how many times each run repeats the step. */
const loads = {
  "a task": { runs: 100, steps: 100 },
  "three successes": { runs: 100, steps: 40 },
  "a success, a failure, an interruption": { runs: 100, steps: 40 },
  "1,000 items": { runs: 10, steps: 5 },
  "1,000 children of three steps": { runs: 1, steps: 1 },
  "the same, with a journal connection of their own": { runs: 1, steps: 1 }
}

type Load = keyof typeof loads

/** Loads a build, with the copy of Effect that it uses, and returns a function that opens a workflow in it. */
const loadBuild = async (root: string) => {
  const load = (path: string) => import(pathToFileURL(join(root, path)).href)
  const { Effect, Schema }: typeof import("effect") = await load("node_modules/effect/dist/index.js")
  const { Join, Workflow }: typeof import("sluice") = await load("dist/index.js")
  const { open }: typeof import("sluice/promise") = await load("dist/promise/index.js")
  const Sqlite: typeof import("sluice/durable/sqlite") = await load("dist/durable/backends/sqlite/SqliteJournal.js")
  const Postgres: typeof import("sluice/durable/postgres") = await load(
    "dist/durable/backends/postgres/PostgresJournal.js"
  )

  class Loop extends Workflow.durable("Loop", { timeout: "1 day" })
    .state("Step", Schema.Int, ["Step", "Done"])
    .exit("Done")
    .start("Step") {}
  const next = ({ payload, to }: Pick<import("sluice").Workflow.Context<typeof Loop, "Step">, "payload" | "to">) =>
    payload === 1 ? to.Done() : to.Step(payload - 1)
  const succeed = () => Effect.succeed(1)
  const items = Array.from({ length: 1000 }, (_, index) => index)
  class Child extends Workflow.durable("Child", { timeout: "1 day" })
    .state("Step", Schema.Int, ["Step", "Done"])
    .exit("Done")
    .start("Step") {}
  const child = Child.implement({ Step: ({ payload, to }) => (payload === 1 ? to.Done() : to.Step(payload - 1)) })
  const batch = Loop.implement({
    Step: Loop.forEach(
      "Step",
      () => items,
      Workflow.call(Child, () => 3)
    ).join(Join.all, next)
  })
  const workflows = {
    "a task": Loop.implement({ Step: next }),
    "three successes": Loop.implement({
      Step: Loop.split("Step", { flight: succeed, hotel: succeed, car: succeed }).join(Join.all, next)
    }),
    "a success, a failure, an interruption": Loop.implement({
      Step: Loop.split("Step", {
        car: () => Effect.never,
        hotel: () => Effect.fail({ _tag: "SupplierDown", message: "no answer from the booking system" }),
        flight: succeed
      }).join(Join.any, next)
    }),
    "1,000 items": Loop.implement({ Step: Loop.forEach("Step", () => items, succeed).join(Join.all, next) }),
    "1,000 children of three steps": batch,
    "the same, with a journal connection of their own": batch
  }
  return async (
    load: Load,
    place: { readonly filename: string } | { readonly url: string; readonly schema: string }
  ) => {
    const journal = "url" in place ? Postgres.layer(place) : Sqlite.layer(place)
    // Another URL makes another journal object, so the children read their parent's status as another process would.
    const isApart = "url" in place && load === "the same, with a journal connection of their own"
    const ownJournal = isApart ? Postgres.layer({ ...place, url: `${place.url}?application_name=children` }) : journal
    const children = await open(child, { journal: ownJournal })
    const caller = isApart ? await open.client(Child, { journal }) : children
    const loops = await open<typeof Loop, unknown, Child, [typeof caller.layer]>(workflows[load], {
      journal,
      provide: [caller.layer]
    })
    return {
      run: async (steps: number) => loops.wait(await loops.start(steps)),
      close: async () => {
        for (const opened of new Set([loops, caller, children])) await opened.close()
      }
    }
  }
}

/** Returns the CPU time of each PostgreSQL process by pid, in microseconds. It works only on Linux. */
const serverMicros = async (client: pg.Client): Promise<ReadonlyMap<number, number>> => {
  const { rows } = await client.query<{ pid: number }>(
    "select pid from pg_stat_activity where backend_type <> 'autovacuum worker'"
  )
  return new Map(
    rows.map(({ pid }) => [pid, Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, "utf8"), 10) / 1000])
  )
}

export const measureSplits = async (folder: string): Promise<ReadonlyArray<Record<string, string>>> => {
  const roots = [
    join(import.meta.dirname, ".."),
    ...(process.env.BENCH_BESIDE ? [resolve(process.env.BENCH_BESIDE)] : [])
  ]
  const builds = await Promise.all(roots.map(loadBuild))
  const server = await startServer({ safe: true })
  const client = new pg.Client(server.url)
  await client.connect()

  const measure = async (journal: "SQLite" | "PostgreSQL", load: Load, row: number) => {
    const { runs, steps } = loads[load]
    const placeOf = (name: string) =>
      journal === "SQLite" ? { filename: join(folder, `${name}.db`) } : { url: server.url, schema: name }
    const subjects = await Promise.all(
      builds.map(async (open, build) => ({
        loops: await open(load, placeOf(`row_${row}_${build}`)),
        micros: [] as Array<number>
      }))
    )
    // The first two rounds warm up the JIT compiler. The order alternates, because a build may pay for collecting the
    // previous one's garbage.
    for (let round = -2; round < rounds; round++)
      for (const { loops, micros } of round % 2 === 0 ? subjects : subjects.toReversed()) {
        const serverBefore = await serverMicros(client)
        const before = process.cpuUsage()
        await Promise.all(Array.from({ length: runs }, () => loops.run(steps)))
        const { system, user } = process.cpuUsage(before)
        const inServer = [...(await serverMicros(client))].map(([pid, time]) => time - (serverBefore.get(pid) ?? 0))
        const total = (journal === "SQLite" ? [] : inServer).reduce((sum, time) => sum + time, system + user)
        if (round >= 0) micros.push(total / (runs * steps))
      }
    for (const { loops } of subjects) await loops.close()
    const [current, otherBuild] = subjects.map(({ micros }) => micros)
    const ratios = otherBuild?.map((micros, round) => current![round]! / micros)
    return {
      journal,
      step: load,
      "µs of processor": formatSpread(current!),
      ...(otherBuild && { "the other build": formatSpread(otherBuild), ratio: formatSpread(ratios!, "highest", 2) })
    }
  }

  try {
    const table: Array<Record<string, string>> = []
    // The cast is safe because `Load` is defined as the keys of `loads`.
    for (const journal of ["SQLite", "PostgreSQL"] as const)
      for (const load of Object.keys(loads) as ReadonlyArray<Load>)
        if (journal === "PostgreSQL" || !load.includes("connection"))
          table.push(await measure(journal, load, table.length))
    return table
  } finally {
    await client.end()
    await server.end()
  }
}
