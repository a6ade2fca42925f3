/**
 * Compares workflows of async functions in Sluice, in DBOS and with hand-written SQL. Each has its own process and
 * database, and they take turns. `BENCH_SCALE` multiplies the work per round. To measure another build too, such as the
 * last release, set `BENCH_BESIDE` to its folder. The command fails if a ratio misses its budget.
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { stripTypeScriptTypes } from "node:module"
import { join, resolve } from "node:path"
import pg from "pg"
import { atLeast, atMost } from "../budgets.ts"
import { formatSpread } from "../cost.ts"
import { median } from "../harness.ts"
import type { Measured, Task } from "./process.ts"

const scaled = (size: number): number => Math.ceil(size * Number(process.env.BENCH_SCALE ?? 1))

const beside = process.env.BENCH_BESIDE

const titles = { sluice: "Sluice", beside: "the other build", dbos: "DBOS", byHand: "pg by hand" }

type Engine = keyof typeof titles

const engines: ReadonlyArray<Engine> = beside ? ["sluice", "beside", "dbos", "byHand"] : ["sluice", "dbos", "byHand"]

type Row = Readonly<Record<string, string>>

/**
 * Compiles the benchmark programs in advance, so that startup times exclude type stripping. The folder is inside the
 * package so that they can import "sluice".
 */
const compile = (root: string): string => {
  const folder = mkdtempSync(resolve(root, "bench/promises/.compiled-"))
  for (const file of ["process", "sender", "sluice", "dbos", "byHand"]) {
    const source = readFileSync(join(import.meta.dirname, `${file}.ts`), "utf8")
    writeFileSync(join(folder, `${file}.js`), stripTypeScriptTypes(source))
  }
  return folder
}

interface Program {
  /** The process's first run, timed from the start of the process. */
  readonly first: Measured
  perform(...task: Task): Promise<Measured>
  end(): Promise<unknown>
}

const launch = async (folder: string, engine: Engine, server: string): Promise<Program> => {
  const file = engine === "beside" ? "sluice" : engine
  const child = fork(join(folder, "process.js"), [file, new URL(`/${engine}`, server).href], {
    // The DBOS client triggers deprecation warnings.
    execArgv: ["--no-deprecation"],
    env: { ...process.env, NODE_DISABLE_COMPILE_CACHE: "1" }
  })
  const ended = once(child, "exit")
  const answer = async (): Promise<Measured> => {
    const message = await Promise.race([once(child, "message"), ended.then(() => undefined)])
    if (message === undefined) throw new Error(`The process of ${engine} has ended without an answer`)
    return message[0]
  }
  return {
    first: await answer(),
    perform: (...task) => {
      child.send(task)
      return answer()
    },
    end: () => {
      if (child.connected) child.disconnect()
      return ended
    }
  }
}

interface Sample {
  readonly figure: number
  /** The number of write transactions per run. */
  readonly commits: number
}

const sample = async (
  server: pg.Client,
  work: () => Promise<Measured>,
  figureOf = ({ millis }: Measured): number => median(millis)
): Promise<Sample> => {
  const nextTransaction = async () => Number((await server.query("select txid_current() as id")).rows[0].id)
  const before = await nextTransaction()
  const measured = await work()
  return { figure: figureOf(measured), commits: ((await nextTransaction()) - before - 1) / measured.runs }
}

/** Measures the engines in turn, after one warm-up round that is not counted. */
const compare = async (
  what: string,
  [bound, budget]: readonly [typeof atMost, number],
  rounds: number,
  measure: (engine: Engine) => Promise<Sample>,
  compared: ReadonlyArray<Engine> = engines
): Promise<Row> => {
  const all: Record<Engine, Array<Sample>> = { sluice: [], beside: [], dbos: [], byHand: [] }
  for (let round = -1; round < rounds; round++)
    for (const engine of compared) {
      const result = await measure(engine)
      if (round >= 0) all[engine].push(result)
    }
  const show = (figures: ReadonlyArray<number>) =>
    formatSpread(figures, bound === atLeast ? "lowest" : "highest", median(figures) < 100 ? 2 : 0)
  const figuresOf = (engine: Engine) => all[engine].map(({ figure }) => figure)
  const ratios = figuresOf("sluice").map((figure, round) => figure / all.dbos[round]!.figure)
  return {
    what,
    ...Object.fromEntries(compared.map((engine) => [titles[engine], show(figuresOf(engine))])),
    "ratio to DBOS": show(ratios),
    budget: bound(budget, median(ratios)),
    "commits until the end of a run": compared
      .map((engine) => median(all[engine].map(({ commits }) => commits)).toFixed(1))
      .join(" / ")
  }
}

export const withAsyncFunctions = async (url: string, rounds: number): Promise<ReadonlyArray<Row>> => {
  const server = new pg.Client(url)
  await server.connect()
  const folder = compile(join(import.meta.dirname, "../.."))
  const otherFolder = beside ? compile(beside) : folder
  const programs = new Map<Engine, Program>()
  const start = async (engine: Engine): Promise<Measured> => {
    const program = await launch(engine === "beside" ? otherFolder : folder, engine, url)
    programs.set(engine, program)
    return program.first
  }
  const perform = (engine: Engine, ...task: Task) => programs.get(engine)!.perform(...task)
  const signals =
    (task: "signal" | "signalFromAnotherProcess", figureOf?: (measured: Measured) => number) =>
    async (engine: Engine) => {
      const { runs } = await perform(engine, "park", scaled(100))
      return sample(server, () => perform(engine, task, runs), figureOf)
    }
  // A round of signals lasts under a second, so a brief change in the machine's speed can decide its ratio.
  const signalRounds = scaled(5 * rounds)
  const fromAnotherProcess = async (what: string, moreWorkflows: number): Promise<Row> => {
    const compared = engines.filter((engine) => engine !== "byHand")
    for (const engine of compared) await perform(engine, "addWorkflows", moreWorkflows)
    return compare(what, [atMost, 2], signalRounds, signals("signalFromAnotherProcess"), compared)
  }
  try {
    for (const engine of engines) await server.query(`create database "${engine}"`)
    // The warm-up round creates the tables, so that is not part of the startup time.
    const cold = await compare(
      "start of the process to first result: ms",
      // A guard against regression: loading Zod and Effect alone takes twice as long as DBOS's whole start.
      [atMost, 4],
      scaled(3 * rounds),
      async (engine) => {
        const result = await sample(server, () => start(engine))
        await programs.get(engine)!.end()
        return result
      }
    )
    for (const engine of engines) await start(engine)
    return [
      // These two bars allow for the variation between runs, most of which is in the speed of DBOS.
      await compare("five steps, 100 at once: runs a second", [atLeast, 6], rounds, (engine) =>
        sample(
          server,
          () => perform(engine, "together", scaled(4000)),
          ({ millis, runs }) => (runs * 1000) / millis[0]!
        )
      ),
      // A guard against regression: Sluice also loads Effect and Zod, and finishes far more runs in the same time.
      await compare("the worker's memory under that load: MB", [atMost, 2], rounds, (engine) =>
        sample(
          server,
          () => perform(engine, "together", scaled(1000)),
          ({ megabytes }) => megabytes!
        )
      ),
      await compare("five steps, one run at a time: ms", [atMost, 0.7], rounds, (engine) =>
        sample(server, () => perform(engine, "alone", scaled(2000)))
      ),
      // Guards against regression: DBOS keeps a waiting workflow in memory, whereas Sluice has to load it.
      await compare("signal to next step: ms", [atMost, 1.4], signalRounds, signals("signal")),
      await compare(
        "the slowest of 100 signals: ms",
        [atMost, 3],
        signalRounds,
        signals("signal", ({ millis }) => Math.max(...millis))
      ),
      await fromAnotherProcess("signal from another process: ms", 0),
      await fromAnotherProcess("the same with 50 workflows: ms", 48),
      cold
    ]
  } finally {
    for (const program of programs.values()) await program.end()
    for (const compiled of new Set([folder, otherFolder])) rmSync(compiled, { recursive: true })
    await server.end()
  }
}
