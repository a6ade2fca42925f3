/**
 * `Guard.sharedRate` with two processes on PostgreSQL. One tenant has a backlog of 2,000 documents. Each process is killed once, and small
 * tenants start a document before, between and after the kills. `npm run bench:tenants` fails if a figure misses its bar.
 */
import { type ChildProcess, fork } from "node:child_process"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import * as PostgresJournal from "sluice/durable/postgres"
import { open } from "sluice/promise"
import { startServer } from "../test/durable/server.ts"
import { peakOf } from "../test/support/rates.ts"
import { type Call, Document, limit } from "./tenantsProcess.ts"

const postgres = await startServer({ safe: true })
const documents = await open.client(Document, { journal: PostgresJournal.layer({ url: postgres.url }) })
const calls: Array<Call> = []

const startProcess = (): ChildProcess =>
  fork(join(import.meta.dirname, "tenantsProcess.ts"), [postgres.url]).on("message", (call: Call) => calls.push(call))

const callsBetween = (from: number, to: number): number => calls.filter(({ at }) => at >= from && at < to).length

/** Starts a document, and returns the number of calls before its first one. */
const callsBefore = async (tenant: string): Promise<number> => {
  const since = Date.now()
  await documents.wait(await documents.start(tenant))
  return callsBetween(since, calls.find((call) => call.tenant === tenant)!.at)
}

const processes = [startProcess(), startProcess()]
try {
  const backlog: Array<string> = []
  while (backlog.length < 2000)
    backlog.push(...(await Promise.all(Array.from({ length: 50 }, () => documents.start("big")))))
  await sleep(30_000)
  const waits = [await callsBefore("small")]
  for (const index of processes.keys()) {
    processes[index]!.kill("SIGKILL")
    processes[index] = startProcess()
    await sleep(30_000)
    waits.push(await callsBefore(`small ${index}`))
  }
  for (const id of backlog) await documents.wait(id)
  const times = calls.map(({ at }) => at)
  const peak = peakOf(times)
  const used = times.length / ((limit * (Math.max(...times) - Math.min(...times))) / 1000)
  const rows = [
    ["most calls within a second", peak, "at most 46", peak <= 46],
    ["share of the limit that is used", `${(100 * used).toFixed(1)}%`, "at least 90%", used >= 0.9],
    ["calls before the first of a small tenant", waits.join(", "), "at most 30", Math.max(...waits) <= 30]
  ] as const
  console.log("| | measured | bar |\n| --- | --- | --- |")
  for (const [name, figure, bar, isMet] of rows)
    console.log(`| ${name} | ${figure} | ${bar}${isMet ? "" : ": missed"} |`)
  if (rows.some(([, , , isMet]) => !isMet)) process.exitCode = 1
} finally {
  for (const child of processes) child.kill("SIGKILL")
  await documents.close()
  await postgres.end()
}
