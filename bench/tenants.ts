/**
 * Checks that `Guard.sharedRate` enforces a rate limit fairly across two processes on PostgreSQL.
 * `npm run bench -- tenants` fails if a figure misses its target. Pass `backlog` or `429` to run only that scenario.
 */
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import * as PostgresJournal from "sluice/durable/postgres"
import { open } from "sluice/promise"
import { startServer } from "../test/durable/server.ts"
import { peakOf } from "../test/support/rates.ts"
import { atLeast, atMost } from "./budgets.ts"
import { type Call, Document, limit, Mail } from "./tenantsProcess.ts"

type Row = readonly [name: string, figure: number | string, target: string]

const postgres = await startServer({ safe: true })
const journal = () => PostgresJournal.layer({ url: postgres.url })
const children: Array<ChildProcess> = []

const startProcess = (...args: ReadonlyArray<string>): ChildProcess => {
  const child = fork(join(import.meta.dirname, "tenantsProcess.ts"), [postgres.url, ...args])
  children.push(child)
  return child
}

const startMany = async (count: number, start: () => Promise<string>): Promise<ReadonlyArray<string>> => {
  const ids: Array<string> = []
  while (ids.length < count) ids.push(...(await Promise.all(Array.from({ length: 50 }, start))))
  return ids
}

/**
 * One tenant queues 2,000 documents, which must not starve the others. Small tenants each submit one before, between
 * and after the two processes are killed.
 */
const backlog = async (): Promise<ReadonlyArray<Row>> => {
  await using documents = await open.client(Document, { journal: journal() })
  const calls: Array<Call> = []
  const startReader = () => startProcess().on("message", (call: Call) => calls.push(call))

  /** Submits a document, and returns how many other model calls were made before its first one. */
  const callsBefore = async (tenant: string): Promise<number> => {
    const since = Date.now()
    await documents.wait(await documents.start(tenant))
    const first = calls.find((call) => call.tenant === tenant)!.at
    return calls.filter(({ at }) => at >= since && at < first).length
  }

  const readers = [startReader(), startReader()]
  const ids = await startMany(2000, () => documents.start("big"))
  await sleep(30_000)
  const waits = [await callsBefore("small")]
  for (const [index, reader] of readers.entries()) {
    reader.kill("SIGKILL")
    startReader()
    await sleep(30_000)
    waits.push(await callsBefore(`small ${index}`))
  }
  for (const id of ids) await documents.wait(id)
  const times = calls.map(({ at }) => at)
  const peak = peakOf(times)
  const used = times.length / ((limit * (Math.max(...times) - Math.min(...times))) / 1000)
  return [
    ["most calls within a second", peak, atMost(46, peak)],
    ["% of the limit that is used", (100 * used).toFixed(1), atLeast(90, 100 * used)],
    ["calls before the first of a small tenant", waits.join(", "), atMost(30, Math.max(...waits))]
  ]
}

/**
 * Two processes send 800 emails. Three times, the service answers 429 for five seconds, during which they could make
 * 190 calls if they did not back off.
 */
const tooManyRequests = async (): Promise<ReadonlyArray<Row>> => {
  const outages: Array<{ readonly until: number; rejected: number; resumedAfter?: number }> = []
  const senders = new Set<string | undefined>()
  let accepted = 0
  const service = createServer((request, response) => {
    const now = Date.now()
    if (outages.length < 3 && accepted === 200 * (outages.length + 1)) outages.push({ until: now + 5000, rejected: 0 })
    const outage = outages.at(-1)
    if (outage !== undefined && now < outage.until) {
      outage.rejected++
      response.writeHead(429, { "retry-after": `${Math.ceil((outage.until - now) / 1000)}` }).end()
      return
    }
    if (outage !== undefined) outage.resumedAfter ??= now - outage.until
    accepted++
    senders.add(request.url)
    response.end()
  })
  await once(service.listen(0, "127.0.0.1"), "listening")
  // `address()` returns an `AddressInfo` for any server that is listening on a TCP port.
  const { port } = service.address() as AddressInfo
  await Promise.all(["one", "two"].map((name) => once(startProcess(`http://127.0.0.1:${port}/${name}`), "message")))

  await using mails = await open.client(Mail, { journal: journal() })
  for (const id of await startMany(800, () => mails.start(undefined))) await mails.wait(id)
  service.close()
  const rejected = outages.map(({ rejected }) => rejected)
  const delays = outages.map(({ resumedAfter }) => resumedAfter!)
  return [
    ["processes that sent mails", senders.size, atLeast(2, senders.size)],
    ["calls rejected in five seconds of 429", rejected.join(", "), atMost(12, Math.max(...rejected))],
    ["ms from the end of that time to the next call", delays.join(", "), atMost(1500, Math.max(...delays))]
  ]
}

const [selected = ""] = process.argv.slice(2)
try {
  console.log("| | measured | target |\n| --- | --- | --- |")
  for (const [name, scenario] of [
    ["backlog", backlog],
    ["429", tooManyRequests]
  ] as const) {
    if (!name.includes(selected)) continue
    for (const row of await scenario()) console.log(`| ${row.join(" | ")} |`)
    for (const child of children.splice(0)) child.kill("SIGKILL")
  }
} finally {
  for (const child of children) child.kill("SIGKILL")
  await postgres.end()
}
