/**
 * Prints what machines that signals and timers drive cost in memory. Each measurement has a process of its own, and each
 * round measures all workloads in turn. `BENCH_MACHINES` (10,000) and `BENCH_ROUNDS` (3) set the size.
 */
import { execFileSync } from "node:child_process"
import { join } from "node:path"
import { atMost } from "../budgets.ts"
import { columns, median } from "../harness.ts"
import { type Cost, furtherToggleSignals, type WorkloadName } from "./workloads.ts"

const machineCount = Number(process.env.BENCH_MACHINES ?? 10_000)
const rounds = Number(process.env.BENCH_ROUNDS ?? 3)

type Subject = readonly [workload: WorkloadName, ...build: Array<string>]

const measure = ([workload, ...build]: Subject, count = machineCount): Cost => {
  // Much of the cost is garbage collection, which helper threads would hide from the thread's CPU time.
  const args = ["--expose-gc", "--single-threaded-gc", join(import.meta.dirname, "process.ts"), workload, String(count)]
  return JSON.parse(execFileSync(process.execPath, [...args, ...build], { encoding: "utf8" }))
}

const measureInRounds = (subjects: ReadonlyArray<Subject>) => {
  const distinct = [...new Map(subjects.map((subject) => [subject.join(), subject]))]
  const results = Array.from(
    { length: rounds },
    () => new Map(distinct.map(([key, subject]) => [key, measure(subject)]))
  )
  const figures = (subject: Subject, figure: keyof Cost) => results.map((costs) => costs.get(subject.join())![figure])
  return {
    medianOf: (subject: Subject, figure: keyof Cost): number => median(figures(subject, figure)),
    ratioOf: (ours: Subject, theirs: Subject, figure: keyof Cost): number =>
      median(figures(ours, figure).map((our, round) => our / figures(theirs, figure)[round]!))
  }
}

/**
 * The budgets are ratios to plain Effect, because XState's time varies more. They guard against regression: a run also
 * orders its signals and timers, and keeps its snapshot up to date.
 */
const rows = [
  { name: "SIP transaction", ours: "sip", peers: "sip", budgets: { cpuMicros: 1.6, bytes: 0.9 } },
  { name: "toggle", ours: "toggle", peers: "toggle", budgets: { cpuMicros: 1.1, bytes: 1.1 } },
  { name: "toggle with .on", ours: "toggleWithOn", peers: "toggle", budgets: { cpuMicros: 1.3, bytes: 1.15 } },
  { name: "toggle in a phase", ours: "toggleInPhase", peers: "toggle", budgets: { cpuMicros: 1.3, bytes: 1.15 } },
  { name: "toggle with async handlers", ours: "asyncToggle", peers: "toggle", budgets: { cpuMicros: 1.5, bytes: 1.1 } },
  { name: "toggle with work", ours: "toggleWithWork", peers: "toggle", budgets: { cpuMicros: 1.5, bytes: 1.35 } },
  {
    name: "toggle with payloads",
    ours: "toggleWithPayloads",
    peers: "toggle",
    budgets: { cpuMicros: 1.3, bytes: 1.1 }
  },
  {
    name: "toggle with snapshots",
    ours: "toggleWithSnapshots",
    peers: "toggle",
    budgets: { cpuMicros: 1.4, bytes: 1.2 }
  },
  { name: "toggle with events", ours: "toggleWithEvents", peers: "toggle", budgets: { cpuMicros: 2.5, bytes: 2.25 } },
  {
    name: "toggle in sluice/promise",
    ours: "toggleAsPromise",
    peers: "toggle",
    budgets: { cpuMicros: 1.7, bytes: 1.15 }
  },
  { name: "counter", ours: "counter", peers: "counter", budgets: { cpuMicros: 2.2, bytes: 2.55 } }
] as const

/** The CPU time of the toggle with `.on`, relative to the toggle. */
const onBudget = 1.6

const labels = [
  ["cpuMicros", "CPU time, µs"],
  ["bytes", "heap, bytes"]
] as const

const printHeading = (title: string, ...headings: ReadonlyArray<string>): void => {
  console.log()
  columns(`${title}, each of ${machineCount.toLocaleString("en")}`, ...headings)
}

const printBudgeted = (name: string, ratio: number, budget: number, before: Array<string>, after: Array<string>) => {
  columns(name, ...before, ratio.toFixed(2), ...after, `  ${atMost(budget, ratio)}`)
}

/** Compares Sluice with plain Effect and XState, and with the build in the folder `beside`. */
export const printMachines = (beside: string | undefined): void => {
  const builds = beside ? [beside] : []
  const { medianOf, ratioOf } = measureInRounds(
    rows.flatMap(
      ({ ours, peers }): Array<Subject> => [
        [ours],
        ...builds.map((build): Subject => [ours, build]),
        [`${peers}InEffect`],
        [`${peers}InXState`]
      ]
    )
  )
  printHeading(
    "machines",
    "Sluice",
    "Effect",
    "XState",
    "÷ XState",
    "÷ Effect",
    ...builds.flatMap(() => ["beside", "÷ beside"]),
    "budget"
  )
  for (const { budgets, name, ours, peers } of rows)
    for (const [figure, label] of labels) {
      const [effect, xstate] = [[`${peers}InEffect`], [`${peers}InXState`]] as const
      const medians = [[ours] as const, effect, xstate].map((subject) => medianOf(subject, figure).toFixed(0))
      const besides = builds.flatMap((build) => [
        ratioOf([ours, build], effect, figure),
        ratioOf([ours], [ours, build], figure)
      ])
      printBudgeted(
        `${name}, ${label}`,
        ratioOf([ours], effect, figure),
        budgets[figure],
        [...medians, ratioOf([ours], xstate, figure).toFixed(2)],
        besides.map((ratio) => ratio.toFixed(2))
      )
    }
  printBudgeted(
    "toggle with .on, CPU time, against the toggle",
    ratioOf(["toggleWithOn"], ["toggle"], "cpuMicros"),
    onBudget,
    ["", "", "", ""],
    builds.map((build) => ratioOf(["toggleWithOn", build], ["toggle", build], "cpuMicros").toFixed(2))
  )
}

const starts = [
  ["fork", "toggle"],
  ["fork with events: true, and a reader", "toggleWithEvents"],
  ["run with an id", "toggleWithId"]
] as const

/** Compares the ways to start a toggle, which differ in whether a handle keeps the run's events. */
export const printHandles = (): void => {
  const { medianOf } = measureInRounds(starts.map(([, workload]) => [workload]))
  printHeading("toggles with and without handles", "CPU µs", "bytes", "a signal")
  for (const [name, workload] of starts) {
    const bytes = medianOf([workload], "bytes")
    const growth = (medianOf([workload], "laterBytes") - bytes) / furtherToggleSignals
    columns(name, ...[medianOf([workload], "cpuMicros"), bytes, growth].map((figure) => String(Math.round(figure))))
  }
  const count = Math.ceil(machineCount / 20)
  columns(
    `fork with events, after 400 signals, each of ${count}`,
    "",
    measure(["oldToggle"], count).laterBytes.toFixed(0)
  )
}
