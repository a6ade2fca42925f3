/** Gives each test a database of its own, and counts what the server does in it. */
import { setTimeout as sleep } from "node:timers/promises"
import pg from "pg"
import * as PostgresJournal from "sluice/durable/postgres"
import type { PostgresOptions } from "sluice/types"
import { afterAll, beforeAll, onTestFinished } from "vitest"
import { type Server, startServer } from "../server.ts"
import { eventually } from "./application.ts"

/** These statements depend on elapsed time. */
const periodic = "set beats = beats|^with peer as|^do |as listens|as is_standby|^select set_config|as has_todo"

export const databasesOfTests = () => {
  let server: Server
  let count = 0
  beforeAll(async () => {
    server = await startServer({
      settings: ["shared_preload_libraries=pg_stat_statements", "autovacuum=off", "max_connections=200"]
    })
  })
  afterAll(() => server.end())

  return async () => {
    const name = `scale_${++count}`
    await server.tool("createdb", "--maintenance-db", server.url, name)
    const url = new URL(`/${name}`, server.url).href
    const client = new pg.Client(url)
    await client.connect()
    onTestFinished(() => client.end())
    await client.query(
      "set pg_stat_statements.track = none; create extension pg_stat_statements; set search_path = sluice, public"
    )
    const sql = async (text: string) => (await client.query(text)).rows
    const read = async (only = ""): Promise<Record<"statements" | "buffers" | "rows" | "wal", number>> =>
      (
        await sql(`select coalesce(sum(calls), 0)::float8 as statements, sum(shared_blks_hit + shared_blks_read)::float8 as buffers,
        coalesce(sum(rows), 0)::float8 as rows, sum(wal_records)::float8 as wal
        from pg_stat_statements where query !~ '${periodic}' and query ~ '${only}'`)
      )[0]
    /** Waits until the journals have sent nothing for a while. */
    const quiet = async (millis = 200) => {
      for (let last = -1, same = 0; same < 4; await sleep(millis / 4)) {
        const active = await sql(
          `select from pg_stat_activity where state = 'active' and application_name like 'p%' and query !~ '${periodic}'`
        )
        const { statements } = await read()
        same = statements === last && active.length === 0 ? same + 1 : 0
        last = statements
      }
    }
    const cost = async (work: () => Promise<unknown>, { only = "", settleMillis = 200 } = {}) => {
      await sql("select pg_stat_statements_reset()")
      await work()
      await quiet(settleMillis)
      return read(only)
    }
    const runs = async (where: string): Promise<number> =>
      (await sql(`select count(*)::integer from sluice_run where ${where}`))[0].count
    return {
      ...{ client, cost, quiet, runs, sql, url },
      /** Each journal has a URL of its own, so it shares nothing with the others. */
      journal: (options: PostgresOptions = {}, layer = PostgresJournal.layer) =>
        layer({ url: `${url}?application_name=p${++count}`, lease: "5 minutes", ...options }),
      until: (where: string, wanted = 1, timeout?: number) =>
        eventually(async () => (await runs(where)) === wanted, timeout),
      /**
       * Returns the third cheapest of 15 rounds. A round costs more if it includes the periodic poll, or if a connection
       * reads the catalog for its first commit. With ten workers, that can happen in most rounds.
       */
      typicalBuffers: async (work: (round: number) => Promise<unknown>, only = "") => {
        const all: Array<number> = []
        for (let round = 0; round < 15; round++)
          all.push((await cost(() => work(round), { only, settleMillis: 20 })).buffers)
        return all.sort((a, b) => a - b)[2]!
      }
    }
  }
}
