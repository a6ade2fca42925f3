/**
 * Compares workflows of async functions in Sluice, in DBOS and with hand-written SQL. Each has its own process and
 * database, and they take turns. `BENCH_SCALE` multiplies the work per round.
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { stripTypeScriptTypes } from "node:module"
import { join } from "node:path"
import pg from "pg"
import { formatSpread } from "../cost.ts"
import { median } from "../harness.ts"
import type { Measured, Task } from "./process.ts"

const scaled = (size: number): number => Math.ceil(size * Number(process.env.BENCH_SCALE ?? 1))

const engines = ["sluice", "dbos", "byHand"] as const

type Engine = (typeof engines)[number]
type Row = Readonly<Record<string, string>>

/**
 * Compiles the benchmark programs in advance, so that startup times exclude type stripping. The folder is inside the
 * package so that they can import "sluice".
 */
const compile = (): string => {
  const folder = mkdtempSync(join(import.meta.dirname, ".compiled-"))
  for (const file of ["process", ...engines]) {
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
  const child = fork(join(folder, "process.js"), [engine, new URL(`/${engine}`, server).href], {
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
  [bound, bar]: readonly ["at least" | "at most", number],
  rounds: number,
  measure: (engine: Engine) => Promise<Sample>
): Promise<Row> => {
  const all: Record<Engine, Array<Sample>> = { sluice: [], dbos: [], byHand: [] }
  for (let round = -1; round < rounds; round++)
    for (const engine of engines) {
      const result = await measure(engine)
      if (round >= 0) all[engine].push(result)
    }
  const show = (figures: ReadonlyArray<number>) =>
    formatSpread(figures, bound === "at least" ? "lowest" : "highest", median(figures) < 100 ? 2 : 0)
  const figuresOf = (engine: Engine) => all[engine].map(({ figure }) => figure)
  return {
    what,
    Sluice: show(figuresOf("sluice")),
    DBOS: show(figuresOf("dbos")),
    "pg by hand": show(figuresOf("byHand")),
    "ratio to DBOS": show(figuresOf("sluice").map((figure, round) => figure / all.dbos[round]!.figure)),
    bar: `${bound} ${bar}`,
    "commits until the end of a run": engines
      .map((engine) => median(all[engine].map(({ commits }) => commits)).toFixed(1))
      .join(" / ")
  }
}

export const withAsyncFunctions = async (url: string, rounds: number): Promise<ReadonlyArray<Row>> => {
  const server = new pg.Client(url)
  await server.connect()
  const folder = compile()
  const programs = new Map<Engine, Program>()
  const start = async (engine: Engine): Promise<Measured> => {
    const program = await launch(folder, engine, url)
    programs.set(engine, program)
    return program.first
  }
  const perform = (engine: Engine, ...task: Task) => programs.get(engine)!.perform(...task)
  try {
    for (const engine of engines) await server.query(`create database "${engine}"`)
    // The warm-up round creates the tables, so that is not part of the startup time.
    const cold = await compare(
      "start of the process to first result: ms",
      ["at most", 1.4],
      scaled(3 * rounds),
      async (engine) => {
        const result = await sample(server, () => start(engine))
        await programs.get(engine)!.end()
        return result
      }
    )
    for (const engine of engines) await start(engine)
    return [
      await compare("five steps, 100 at once: runs a second", ["at least", 12], rounds, (engine) =>
        sample(
          server,
          () => perform(engine, "together", scaled(4000)),
          ({ millis, runs }) => (runs * 1000) / millis[0]!
        )
      ),
      await compare("five steps, one run at a time: ms", ["at most", 0.6], rounds, (engine) =>
        sample(server, () => perform(engine, "alone", scaled(2000)))
      ),
      await compare("signal to next step: ms", ["at most", 0.9], rounds, async (engine) => {
        const { runs } = await perform(engine, "park", scaled(100))
        return sample(server, () => perform(engine, "signal", runs))
      }),
      cold
    ]
  } finally {
    for (const program of programs.values()) await program.end()
    rmSync(folder, { recursive: true })
    await server.end()
  }
}
