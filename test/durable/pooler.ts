/** PgBouncer in transaction mode. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { chownSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { freePort } from "../support/ports.ts"
import { findProgram } from "../support/programs.ts"
import { findUser, script } from "./server.ts"

/** Starts a pooler for all databases of a server. `settings` are written to `pgbouncer.ini`. */
export const startPooler = async (url: string, settings: Readonly<Record<string, string | number>> = {}) => {
  const port = await freePort()
  const folder = mkdtempSync(join(tmpdir(), "sluice-pooler-"))
  const user = findUser()
  if (user) chownSync(folder, user.uid, user.gid)
  const all = {
    listen_addr: "127.0.0.1",
    listen_port: port,
    unix_socket_dir: "",
    auth_type: "trust",
    auth_file: "users",
    pool_mode: "transaction",
    default_pool_size: 4,
    max_client_conn: 500,
    // By default, PgBouncer rejects all clients for 15 seconds after it fails to reach the server.
    server_login_retry: 0.1,
    ...settings
  }
  const lines = Object.entries(all).map(([name, value]) => `${name} = ${value}\n`)
  const databases = `[databases]\n* = host=127.0.0.1 port=${new URL(url).port}\n`
  writeFileSync(join(folder, "pgbouncer.ini"), `${databases}[pgbouncer]\n${lines.join("")}`)
  writeFileSync(join(folder, "users"), '"postgres" ""\n"shop" ""\n')

  const command = ["-c", script, "sh", findProgram("pgbouncer"), "pgbouncer.ini"]
  const pooler = spawn("sh", command, { cwd: folder, ...user, stdio: ["pipe", "ignore", "pipe"] })
  const ended = once(pooler, "exit")
  const log: Array<string> = []
  const output = createInterface(pooler.stderr)
  const isUp = await new Promise<boolean>((resolve) => {
    output.on("close", () => resolve(false))
    output.on("line", (line) => {
      log.push(line)
      if (line.includes("process up")) resolve(true)
    })
  })
  const end = async () => {
    // Since PgBouncer 1.23, SIGINT and SIGTERM wait for clients to disconnect.
    pooler.stdin.end("KILL")
    await ended
    rmSync(folder, { recursive: true })
  }
  if (!isUp) {
    await end()
    throw new Error(log.join("\n"))
  }
  return { url: Object.assign(new URL(url), { port }).href, log, end }
}
