/**
 * `npm run bench -- streams` measures the latency from `emit` to a reader in another process, with runs that emit 50
 * tokens a second.
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { Array, Schema } from "effect"
import { Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { startPooler } from "../test/durable/pooler.ts"
import { startServer } from "../test/durable/server.ts"

class Chat extends Workflow.durable("Chat", { timeout: Infinity })
  .event("Token", Schema.Int, { keep: "all" })
  .signal("Ask")
  .state("Idle", Schema.Void, ["Think"])
  .state("Think", Schema.Void, ["Done"])
  .exit("Done")
  .start("Idle") {}

const chat = Chat.implement({
  Idle: Chat.wait("Idle", { Ask: ({ to }) => to.Think() }),
  Think: async ({ emit, to }) => {
    for (let count = 0; count < 250; count++) {
      emit.Token(Date.now())
      await setTimeout(20)
    }
    return to.Done()
  }
})

const journalAt = (address: string) =>
  address.startsWith("postgres") ? PostgresJournal.layer({ url: address }) : SqliteJournal.layer({ filename: address })

/** Each pair is a number of runs and the number of readers per run. */
const loads = [
  [1, 1],
  [1, 1000],
  [100, 1]
] as const

const measure = async (name: string, address: string): Promise<void> => {
  const owner = fork(import.meta.filename, [address])
  await once(owner, "message")
  await using chats = await open.client(Chat, { journal: journalAt(address) })
  for (const [runs, readers] of loads) {
    const delays: Array<number> = []
    const read = async (id: string): Promise<void> => {
      for await (const entry of chats.stream(id)) if ("payload" in entry) delays.push(Date.now() - entry.payload)
    }
    const ids = await Promise.all(Array.makeBy(runs, () => chats.start(undefined)))
    const reading = ids.flatMap((id) => Array.makeBy(readers, () => read(id)))
    await setTimeout(1500)
    const before = process.cpuUsage()
    await Promise.all([...reading, ...ids.map((id) => chats.signal(id, { signal: "Ask", payload: undefined }))])
    const { system, user } = process.cpuUsage(before)
    const sorted = Int32Array.from(delays).sort()
    const [p50, p99] = [0.5, 0.99].map((share) => sorted[Math.floor(sorted.length * share)])
    console.log(
      `${name}, ${runs} × ${readers} readers: p50 ${p50} ms, p99 ${p99} ms, ${Math.round((system + user) / 1000)} ms of processor time to read`
    )
  }
  owner.disconnect()
  await once(owner, "exit")
}

if (process.send === undefined) {
  const folder = mkdtempSync(join(tmpdir(), "sluice-bench-"))
  await measure("SQLite", join(folder, "runs.db")).finally(() => rmSync(folder, { recursive: true }))
  const server = await startServer({ safe: true })
  const pooler = await startPooler(server.url, { default_pool_size: 20 })
  await measure("PostgreSQL behind PgBouncer", pooler.url).finally(() => pooler.end().then(server.end))
} else {
  const chats = await open(chat, { journal: journalAt(process.argv[2]!) })
  process.send("ready")
  await once(process, "disconnect")
  await chats.close()
}
