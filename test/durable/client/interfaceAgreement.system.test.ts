/**
 * Asks each interface each question that it offers, about one journal with runs of two versions. An answer must be
 * right, or come with a notice that it may not be. `backendEquivalence` compares the journals below these interfaces.
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open, type Runs } from "sluice/promise"
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest"
import { runHere } from "../../operate/cli/project.ts"
import { patiently } from "../../operate/outage.ts"
import { kill, whileAlive } from "../../support/children.ts"
import { serverOfTests } from "../postgres.ts"
import { fromV1, Job, Job1, job, job1 } from "../versions/jobVersions.ts"

type Ability = "migrations" | "phases"

interface Filter {
  readonly state?: string
  readonly status?: "waiting" | "done"
}

/** The run `j12` has version 1, and has made 2 transitions. Each run's price is 5 euros, or 500 cents. */
const lists: ReadonlyArray<readonly [Filter, ids: string, needs?: Ability]> = [
  [{ status: "waiting" }, "j22 j21 j20 j12 j11 j10"],
  [{ state: "Draft" }, "j20 j10"],
  [{ state: "Done", status: "done" }, "j23 j13"],
  [{ state: "Review" }, "j21 j11", "migrations"],
  [{ state: "Review", status: "waiting" }, "j21 j11", "migrations"],
  [{ state: "Open" }, "j21 j20 j11 j10", "phases"]
]

const gets: ReadonlyArray<readonly [id: string, answer: string]> = [
  ["j20", "Draft 500"],
  ["j21", "Review 500"],
  ["j10", "Draft 500"],
  ["j11", "Review 500"]
]

/** These runs have ended, so a wait that misses its state still returns. */
const waits: ReadonlyArray<readonly [id: string, until: string | undefined, answer: string]> = [
  ["j23", undefined, "Done shipped"],
  ["j13", undefined, "Done shipped"],
  ["j23", "Review", "Review 500"],
  ["j13", "Review", "Review 500"],
  ["j13", "Draft", "Draft 500"]
]

interface Answer {
  readonly text: string
  /** A warning in the log, on stderr or on the page, a refusal, or a sign that the data is shown as it is stored. */
  readonly notice: string
}

interface Interface {
  readonly lacks: ReadonlyArray<Ability>
  /** The version whose names and units it uses. Default: 2. */
  readonly version?: 1 | 2
  readonly list?: (filter: Filter) => Promise<Answer>
  readonly get?: (id: string) => Promise<Answer>
  /** A run's page shows its current state, but the payloads as each version stored them. */
  readonly getState?: (id: string) => Promise<Answer>
  readonly wait?: (id: string, until: string | undefined) => Promise<Answer>
  /** HTTP's form of `wait` with `until`, which answers with a status code. */
  readonly hasReached?: (id: string, until: string) => Promise<Answer>
}

type JobRuns = Runs<typeof Job>

const idsIn = (text: string): string => [...new Set(text.match(/\bj[12][0-3]\b/g))].join(" ")

const warningsOn = (page: string): string => page.match(/(?<=class="warning">)[^<]+/g)?.join() ?? ""

const toQuery = (filter: Filter): URLSearchParams => new URLSearchParams({ ...filter })

const dashboardAt = (read: (path: string) => Promise<string>) => {
  const readList = async (path: string): Promise<Answer> => {
    const page = await read(path)
    return { text: idsIn(page), notice: warningsOn(page) }
  }
  return {
    page: {
      list: (filter: Filter) => readList(`/runs?${toQuery(filter)}`),
      getState: async (id: string): Promise<Answer> => {
        const page = await read(`/runs/Job/${id}`)
        return { text: page.match(/ in <b>(\w+)/)![1]!, notice: page.match(/the current version is/)?.[0] ?? "" }
      }
    },
    "bulk action": {
      list: async (filter: Filter) => {
        const page = await read(`/runs?${toQuery(filter)}&do=${filter.status === "done" ? "delete" : "cancel"}`)
        return { text: idsIn(decodeURIComponent(page.match(/<form method="post">.*/)![0])), notice: warningsOn(page) }
      }
    }
  }
}

const server = serverOfTests()

describe.each(["SQLite", "PostgreSQL"])("in %s", (kind) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-interfaces-"))
  const filename = join(folder, "jobs.db")
  const flags = () => (kind === "SQLite" ? ["--db", filename] : ["--url", server().url])
  const newJournal = () =>
    kind === "SQLite" ? SqliteJournal.layer({ filename }) : PostgresJournal.layer({ url: server().url })
  const cli = (...args: ReadonlyArray<string>) => runHere(folder, ["runs", ...args, ...flags()])
  const migrations = [fromV1]
  const interfaces = new Map<string, Interface>()

  /** Reads as a Cloudflare Worker does, with one search for each state. */
  const wrap = (journal: Durable.Journal): Durable.Journal => ({ ...journal, shortcuts: undefined })

  const addProcess = (
    name: string,
    traits: Pick<Interface, "lacks" | "version">,
    connect: (options: { journal: ReturnType<typeof newJournal>; logger: Console }) => Promise<unknown>
  ): void => {
    // Each question gets a new process, because a process logs each warning only once.
    const ask = async (use: (runs: JobRuns) => Promise<Answer>): Promise<Answer> => {
      const logged: Array<unknown> = []
      const log = (line: unknown) => void logged.push(line)
      const logger = { ...console, info: () => {}, warn: log, error: log }
      // The cast lets the old client be asked in the same way. `translate` gives it the names that it knows.
      await using runs = (await connect({ journal: newJournal(), logger })) as JobRuns
      const { notice, text } = await use(runs)
      return { text, notice: notice + logged.join() }
    }
    const fetchFrom = (runs: JobRuns, path: string) =>
      runs.handler({ api: "/jobs", endpoints: ["list", "get"], page: "/runs", showData: true, authorize: () => true })(
        new Request(`http://localhost${path}`)
      )
    const describeRun = (run: { state?: string | undefined; payload?: unknown }): Answer => ({
      text: `${run.state} ${run.payload}`,
      notice: run.state ? "" : "raw data"
    })
    interfaces.set(`${name}: code`, {
      ...traits,
      list: (filter) =>
        ask(async (runs) => ({ text: idsIn(JSON.stringify(await runs.list(filter as never))), notice: "" })),
      get: (id) => ask(async (runs) => describeRun(await runs.get(id))),
      wait: (id, until) =>
        ask(async (runs) => {
          const { _tag, payload } = await runs.wait(id, { until: until as "Draft" })
          return { text: `${_tag} ${payload}`, notice: "" }
        })
    })
    interfaces.set(`${name}: HTTP`, {
      ...traits,
      lacks: [...traits.lacks, "phases"],
      list: (filter) =>
        ask(async (runs) => {
          const response = await fetchFrom(runs, `/jobs?${toQuery(filter)}`)
          return { text: idsIn(await response.text()), notice: response.ok ? "" : `${response.status}` }
        }),
      get: (id) => ask(async (runs) => describeRun((await (await fetchFrom(runs, `/jobs/${id}`)).json()) as object)),
      hasReached: (id, until) =>
        ask(async (runs) => ({ text: `${(await fetchFrom(runs, `/jobs/${id}?until=${until}`)).status}`, notice: "" }))
    })
    // An operator does not see the log, so only the page counts.
    const readPage = async (path: string): Promise<string> =>
      (await ask(async (runs) => ({ text: await (await fetchFrom(runs, path)).text(), notice: "" }))).text
    for (const [view, questions] of Object.entries(dashboardAt(readPage)))
      interfaces.set(`${name}: ${view}`, { ...traits, ...questions })
  }

  addProcess("worker", { lacks: [] }, (options) => open(job, { ...options, migrations }))
  addProcess("client", { lacks: [] }, (options) => open.client(Job, { ...options, migrations }))
  addProcess("client of a journal without shortcuts", { lacks: [] }, ({ journal, logger }) => {
    const wrapped = Layer.provide(Layer.effect(Durable.Journal, Effect.map(Durable.Journal, wrap)), journal)
    return open.client(Job, { journal: wrapped, logger, migrations })
  })
  addProcess("bare client", { lacks: ["migrations"] }, (options) => open.client(Job, options))
  addProcess("old client", { lacks: ["migrations"], version: 1 }, (options) => open.client(Job1, options))

  for (const name of ["list", "dry run"])
    interfaces.set(`CLI: ${name}`, {
      lacks: ["migrations", "phases"],
      list: async (filter) => {
        const change = filter.status === "done" ? ["purge", "--keep", "0s"] : ["cancel"]
        const filters = Object.entries(filter).flatMap(([name, value]) => [`--${name}`, value])
        const { code, stderr, stdout } = await cli(...(name === "list" ? [name] : [...change, "--dry-run"]), ...filters)
        const isPhase = Job.graph.phases?.some(({ name }) => name === filter.state)
        expect(code, stderr).toBe(isPhase ? 1 : 0)
        return { text: idsIn(stdout), notice: stderr }
      }
    })

  interfaces.set("CLI: show", {
    lacks: ["migrations"],
    get: async (id) => {
      const { stdout } = await cli("show", id)
      const [, state, payload] = stdout.match(/(\w+) {2}(\d+)\s*$/) ?? []
      return { text: `${state} ${payload}`, notice: stdout.match(/version 1/)?.[0] ?? "" }
    }
  })

  const served = { stop: async () => {}, baseUrl: "" }
  for (const [view, questions] of Object.entries(
    dashboardAt(async (path) => (await fetch(served.baseUrl + path)).text())
  ))
    interfaces.set(`\`runs serve MODULE\`: ${view}`, { lacks: [], ...questions })

  beforeAll(async () => {
    for (const version of [1, 2]) {
      const options = { journal: newJournal(), logger: false } as const
      // The cast is sound, because both versions are started and signalled alike.
      await using jobs = (await (version === 1
        ? open(job1, options)
        : open(job, { ...options, migrations }))) as JobRuns
      for (const steps of [0, 1, 2, 3]) {
        const id = await jobs.start(version === 1 ? 5 : 500, { id: `j${version}${steps}` })
        for (let n = 0; n < steps; n++) await jobs.signal(id, { signal: "Go" })
        const settled = { seq: steps, status: steps === 3 ? "done" : "waiting" }
        await vi.waitFor(async () => expect(await jobs.get(id)).toMatchObject(settled), patiently)
      }
    }
    const command = ["src/operate/cli/main.ts", "runs", "serve", "test/durable/versions/jobVersions.ts", ...flags()]
    const child = spawn(process.execPath, ["--import", "./test/support/register.mjs", ...command])
    served.stop = async () => kill(child)
    served.baseUrl = String((await whileAlive(child, once(child.stdout, "data")))[0]).replace(/\/runs\s*$/, "")
  })
  afterAll(async () => {
    await served.stop()
    rmSync(folder, { recursive: true })
  })

  describe.each([...interfaces])("%s", (_, { get, getState, hasReached, lacks, list, version = 2, wait }) => {
    const translate = (text: string): string =>
      version === 2 ? text : text.replace("Review", "Approve").replace("500", "5")

    const check = ({ notice, text }: Answer, expected: string, isAble: boolean, label: string): void => {
      if (isAble) expect.soft({ text, notice }, label).toEqual({ text: translate(expected), notice: "" })
      else if (text !== translate(expected)) expect.soft(notice, `${label} gave ${text}`).not.toBe("")
    }
    const canRead = (id: string): boolean => !lacks.includes("migrations") || id.startsWith(`j${version}`)

    if (list !== undefined)
      it("lists the right runs, or says that it may not", async () => {
        for (const [filter, ids, needs] of lists) {
          const answer = await list({ ...filter, ...(filter.state && { state: translate(filter.state) }) })
          const label = JSON.stringify(filter)
          if (needs === undefined) expect.soft(answer.text, label).toBe(ids)
          // Without migrations, an interface cannot know whether unfinished runs are missing from any state.
          const isSure = !lacks.includes("migrations") || filter.state === undefined || filter.status === "done"
          check(answer, ids, isSure && !(needs && lacks.includes(needs)), label)
        }
      })

    if (get !== undefined)
      it("shows a run's current state and payload, or marks them as stored", async () => {
        for (const [id, answer] of gets) check(await get(id), answer, canRead(id), id)
      })

    if (getState !== undefined)
      it("shows a run's current state, or says that it has another version", async () => {
        for (const [id, answer] of gets) {
          const { notice, text } = await getState(id)
          if (canRead(id) || notice === "") expect.soft(text, id).toBe(translate(answer).split(" ")[0])
        }
      })

    if (wait !== undefined)
      it("waits for the right state and payload, or says that it may not", async () => {
        for (const [id, until, answer] of waits)
          check(await wait(id, until && translate(until)), answer, until === undefined || canRead(id), `${id} ${until}`)
      })

    if (hasReached !== undefined)
      it("knows that an unfinished run has passed a state, or says that it may not", async () => {
        for (const id of ["j12", "j22"]) check(await hasReached(id, translate("Review")), "200", canRead(id), id)
      })
  })
})
