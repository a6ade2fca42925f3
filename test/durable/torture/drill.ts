/**
 * Subjects processes that share a PostgreSQL server to a series of typical server and network failures. Measures how
 * soon their throughput recovers, and checks their runs.
 */
import { mkdtempSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { PgClient } from "@effect/sql-pg"
import { Effect, Redacted } from "effect"
import { executeSync } from "../../support/children.ts"
import { startAddress } from "../address.ts"
import { startServer } from "../server.ts"
import type { Fault } from "./check.ts"
import { shortLease as lease, type Report, size } from "./cluster.ts"
import { evictionTriggers } from "./evictions.ts"
import { filesOf } from "./orders.ts"
import { checkAndKeepDiary, killAll, start } from "./torture.ts"

/** How long connections are cut, in milliseconds, and how often. */
const cutting = { time: 60_000, every: 100 }

/** Number of leases after a disturbance in which the programs may be slower than before. Any more is a fault. */
const maxSlowLeases = 2

/** The size in bytes of a write-ahead log segment, the largest file that the server's log needs. */
const segment = 16 * 1024 * 1024

/**
 * Delivers `parcels` parcels, and reports how many milliseconds throughput takes to recover after each disturbance.
 * Because throughput fluctuates, the baseline is the third slowest of ten lease periods.
 */
export async function* drill(
  program: string,
  parcels: number
): AsyncGenerator<Omit<Report, "strikes"> & { readonly strikes: Readonly<Record<string, number>> }> {
  const folder = mkdtempSync(join(tmpdir(), "sluice-torture-"))
  const { ledger } = filesOf(folder)
  let server = await startServer()
  const servers = [server]
  const ask = <Row extends object>(statement: string) =>
    Effect.runPromise(
      PgClient.PgClient.use((sql) => sql.unsafe<Row>(statement)).pipe(
        Effect.provide(PgClient.layer({ url: Redacted.make(server.url) }))
      )
    )
  for (const statement of evictionTriggers) await ask(statement)
  const address = await startAddress(server.url)
  const share = { url: address.url, lease, of: size }
  const begun = Array.from({ length: size }, (_, life) => {
    const orders = { folder, parcels, life, share: { ...share, first: life, isWorker: life < size - 1 } }
    return start(program, orders)
  })
  const cutOff = () => {
    for (const one of begun) one.cutOff()
  }
  /** Limits the size of the files that the server's processes can write. */
  const limit = async (bytes: string) => {
    const [postmaster] = await ask<{ pid: string }>(
      "select split_part(pg_read_file('postmaster.pid'), chr(10), 1) as pid"
    )
    const others = await ask<{ pid: number }>("select pid from pg_stat_activity where backend_type = 'client backend'")
    for (const { pid } of [postmaster!, ...others]) {
      try {
        executeSync("prlimit", [`--fsize=${bytes}:`, "--pid", String(pid)], { stdio: "ignore" })
      } catch {
        // The process has already ended.
      }
    }
  }

  const disturbances: Readonly<Record<string, () => Promise<void>>> = {
    "connections are cut": async () => {
      for (const end = Date.now() + cutting.time; Date.now() < end; await sleep(cutting.every)) {
        cutOff()
        await ask("select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'program-%'")
      }
    },
    "a program is frozen": async () => {
      begun[0]!.kill("SIGSTOP")
      await sleep(4 * lease)
      begun[0]!.kill("SIGCONT")
    },
    "the server restarts": async () => {
      cutOff()
      await server.stop()
      await server.start()
    },
    "a replica is promoted": async () => {
      const replica = await startServer({ follows: server.url })
      servers.push(replica)
      // The ledger check does not tolerate a lost start or signal, so the replica must confirm each commit.
      await ask("alter system set synchronous_standby_names = '*'")
      await ask("select pg_reload_conf()")
      const hasCaughtUp = async () =>
        (await ask("select from pg_stat_replication where sync_state = 'sync'")).length > 0
      for (const end = Date.now() + 60_000; !(await hasCaughtUp()); await sleep(100))
        if (Date.now() > end) throw new Error(`The replica does not catch up: ${replica.log.join("\n")}`)
      // A replica is synchronous before it has the commits that did not wait for it. This commit waits for all of them.
      await ask("create table caught_up ()")
      cutOff()
      await server.crash()
      await replica.promote()
      server = replica
      address.pointTo(replica.url)
    },
    "the disk is full": async () => {
      // Four of these rows fill a page completely, so other rows need new pages.
      await ask(`insert into sluice.sluice_step (run, seq, place, payload, at, version)
        select -1, n, 'Filler', repeat('x', 1960), 0, 1 from generate_series(1, ${segment / 2048}) as n`)
      await limit(String(segment))
      await sleep(4 * lease)
      await limit("unlimited")
    }
  }

  /** Measures how many bytes are added to the ledger during one lease period. */
  const speed = async () => {
    const before = statSync(ledger).size
    await sleep(lease)
    return statSync(ledger).size - before
  }

  try {
    await Promise.all(begun.map(({ says }) => says("ready")))
    await begun[0]!.until(() => statSync(ledger).size >= 20_000)
    const late: Array<Fault> = []
    const strikes: Record<string, number> = {}
    for (const [what, disturb] of Object.entries(disturbances)) {
      const before: Array<number> = []
      while (before.length < 10) before.push(await speed())
      await disturb()
      const over = Date.now()
      const usual = before.sort((one, other) => one - other)[2]!
      let slowLeases = 0
      while ((await speed()) < usual) {
        slowLeases++
        if (Date.now() - over > 60_000)
          throw new Error(
            `A minute after ${what}, they are slower than before. If all parcels are delivered, use more --parcels`
          )
      }
      // Throughput was already back to normal during the last lease period, so don't count it.
      strikes[what] = Date.now() - over - lease
      if (slowLeases > maxSlowLeases)
        late.push({
          kind: "speed",
          what: `After ${what}, the programs were slower than before for ${slowLeases} leases`
        })
      console.log(`${what}: ${strikes[what]} ms (${usual} bytes a lease before)`)
    }
    await Promise.all(begun.map(({ says }) => says("delivered")))
    for (const { kill } of begun) kill("SIGINT")
    await Promise.all(begun.map(({ ended }) => ended))
    const found = await checkAndKeepDiary(folder, parcels, { share: { ...share, first: 0, isWorker: false } })
    yield { ...found, faults: [...found.faults, ...late], strikes }
  } finally {
    await killAll(begun)
    for (const { end } of [address, ...servers]) await end()
    rmSync(folder, { recursive: true })
  }
}
