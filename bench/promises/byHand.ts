/**
 * The baseline without an engine: it commits one row for each start, step and signal, but could not resume a run after
 * a crash.
 */
import pg from "pg"
import type { Start } from "./Engine.ts"

export const start: Start = async (url, step) => {
  const pool = new pg.Pool({ connectionString: url })
  await pool.query("create table if not exists step (run text, seq integer, payload text, primary key (run, seq))")
  const insert = (id: string, seq: number, payload: unknown) =>
    pool.query({
      name: "insert",
      text: "insert into step values ($1, $2, $3)",
      values: [id, seq, JSON.stringify(payload)]
    })
  return {
    five: async (id) => {
      let count = 0
      await insert(id, 0, count)
      for (let seq = 1; seq <= 5; seq++) {
        const result = await step(count)
        await insert(id, seq, result)
        count = result.count
      }
      return count
    },
    waiters: async () => ({
      park: async (id) => {
        await insert(id, 0, 0)
        let result: unknown
        return {
          signal: async () => {
            await insert(id, 1, 0)
            result = await step(0)
          },
          wait: () => insert(id, 2, result)
        }
      }
    }),
    close: () => pool.end()
  }
}
