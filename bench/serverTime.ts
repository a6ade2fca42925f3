/** Reads the CPU time of a local PostgreSQL server. It works only on Linux. */
import { readFileSync } from "node:fs"
import pg from "pg"

/** Returns a file of `/proc`, or "0" if its process has just ended. */
const readProc = (path: string): string => {
  try {
    return readFileSync(`/proc/${path}`, "utf8")
  } catch {
    return "0"
  }
}

/** The fields of a process's `stat` file that follow its name. */
const statOf = (pid: number) => readProc(`${pid}/stat`).split(") ").at(-1)!.split(" ").map(Number)

/** Returns the id of the server's first process, which is the parent of all its others. */
export const findServerPid = async (url: string): Promise<number> => {
  const client = new pg.Client(url)
  await client.connect()
  const { rows } = await client.query<{ pid: number }>("select pg_backend_pid() as pid")
  const [, parentPid] = statOf(rows[0]!.pid)
  await client.end()
  return parentPid!
}

const nanosPerTick = 10e6

/** Returns the CPU time of the server's processes. Those that have ended are only counted in ticks. */
export const serverNanos = (serverPid: number): number => {
  const [endedUserTicks, endedSystemTicks] = statOf(serverPid).slice(13)
  return (readProc(`${serverPid}/task/${serverPid}/children`).match(/\d+/g) ?? []).reduce(
    (sum, pid) => sum + Number.parseInt(readProc(`${pid}/schedstat`), 10),
    (endedUserTicks! + endedSystemTicks!) * nanosPerTick
  )
}
