/** Measures what a five-step run costs a PostgreSQL server, for `docs/production/capacity.md`. */
import pg from "pg"
import { start } from "./promises/sluice.ts"

/** `serverTime` returns the CPU time that the server has used so far, in milliseconds. */
export const measureCapacity = async (
  url: string,
  serverTime: () => Promise<number>
): Promise<ReadonlyArray<Readonly<Record<string, string | number>>>> => {
  const server = new pg.Client(url)
  await server.connect()
  const read = async (query: string): Promise<number> =>
    Number((await server.query(`select (${query}) as figure`)).rows[0].figure)
  const sample = async () => ({
    millis: await serverTime(),
    log: await read("pg_current_wal_insert_lsn() - '0/0'"),
    bytes: await read(
      "select sum(pg_total_relation_size(relid)) from pg_stat_user_tables where schemaname = 'capacity'"
    )
  })
  const engine = await start(`${url}?sluice_schema=capacity&application_name=capacity`, async (count) => ({
    count: count + 1,
    receipt: "r-2f6c01d9a4b7e3"
  }))
  const measure = async (concurrency: number, runs: number) => {
    const before = await sample()
    const loop = async (): Promise<void> => {
      for (let done = 0; done < runs; done += concurrency) await engine.five(crypto.randomUUID())
    }
    await Promise.all(Array.from({ length: concurrency }, loop))
    const after = await sample()
    return {
      "runs at once": concurrency,
      "ms of the server's processor": ((after.millis - before.millis) / runs).toFixed(2),
      "kB in tables and indexes": ((after.bytes - before.bytes) / runs / 1000).toFixed(1),
      "kB of write-ahead log": ((after.log - before.log) / runs / 1000).toFixed(1),
      connections: await read("select count(*) from pg_stat_activity where application_name = 'capacity'")
    }
  }
  await measure(100, 2000)
  const rows = [await measure(1, 1000), await measure(100, 10_000)]
  await engine.close()
  await server.end()
  return rows
}
