/** Starts a local PostgreSQL server for tests. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { chownSync, existsSync, mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { createInterface } from "node:readline"
import { execute, executeSync } from "../support/children.ts"
import { freePort } from "../support/ports.ts"
import { findProgram } from "../support/programs.ts"

/**
 * A shell script that starts a server and stops it when stdin closes, so that the server never outlives this process,
 * even after a kill. A line on stdin may name the signal to send.
 */
export const script = `"$@" & exec 2>&-; read -r signal; [ "$signal" ] || signal=INT; kill -$signal $!; wait $!`

/** Caches freshly initialized data directories. */
const cache = join(import.meta.dirname, "../../node_modules/.cache/sluice")

/** Returns the user `nobody` if this process is root, because PostgreSQL refuses to run as root. */
export const findUser = () => {
  if (process.getuid?.() !== 0) return undefined
  const idOf = (kind: "-u" | "-g") => Number(executeSync("id", [kind, "nobody"]))
  return { uid: idOf("-u"), gid: idOf("-g") }
}

interface Options {
  readonly safe?: boolean
  /** Makes the new server a streaming replica of the server at this URL. */
  readonly follows?: string
  /** Each has the form `name=value`. */
  readonly settings?: ReadonlyArray<string>
}

export type Server = Awaited<ReturnType<typeof startServer>>

/**
 * Starts a server that can be stopped and restarted. Unless `safe` is set, fsync is off, because tests need not survive
 * a power failure.
 */
export const startServer = async ({ follows, safe = false, settings = [] }: Options = {}) => {
  // Resolve symlinks, because the other PostgreSQL tools are next to the real binary.
  const postgres = realpathSync(findProgram("postgresql"))
  const port = await freePort()
  const folder = mkdtempSync(join(tmpdir(), "sluice-postgres-"))
  const data = join(folder, "data")
  const user = findUser()
  if (user) chownSync(folder, user.uid, user.gid)
  const options = { cwd: folder, ...user }
  const tool = (name: string, ...args: ReadonlyArray<string>) => execute(join(dirname(postgres), name), args, options)
  const copyOf = (url: string, to: string, ...args: ReadonlyArray<string>) =>
    tool("pg_basebackup", "-d", url, "-D", to, "--checkpoint=fast", "--no-sync", "--no-manifest", ...args)
  const initial = ["--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync"]
  const version = await execute(postgres, ["--version"])
  // The data directory is initialized once per version and user, because copying it is ten times faster.
  const template = join(cache, `${version.trim()} of ${process.getuid?.()}`.replace(/[^\w.]+/g, "-"))
  if (follows !== undefined) await copyOf(follows, data, "--write-recovery-conf")
  else if (existsSync(template)) await execute("cp", ["-a", template, data])
  else {
    await tool("initdb", ...initial, data)
    mkdirSync(cache, { recursive: true })
    const copy = mkdtempSync(`${template}-`)
    await execute("cp", ["-a", `${data}/.`, copy])
    try {
      renameSync(copy, template)
    } catch {
      // Another process has created the template first.
      rmSync(copy, { recursive: true })
    }
  }

  /** The lines that the server has logged. */
  const log: Array<string> = []

  /** Starts the server, and returns a function that stops it. */
  const run = async () => {
    const command = [postgres, "-D", data, "-p", `${port}`, "-k", folder, ...(safe ? [] : ["-F"])]
    command.push(...settings.map((setting) => `--${setting}`))
    const server = spawn("sh", ["-c", script, "sh", ...command], { ...options, stdio: ["pipe", "ignore", "pipe"] })
    const ended = once(server, "exit")
    const halt = async (signal = "INT") => {
      if (!server.stdin.writableEnded) server.stdin.end(signal)
      await ended
    }
    const ready = new Promise<boolean>((resolve) => {
      createInterface(server.stderr).on("line", (line) => {
        log.push(line)
        if (/ready to accept (read-only )?connections/.test(line)) resolve(true)
      })
      ended.then(() => resolve(false))
    })
    if (await ready) return halt
    throw new Error(log.join("\n"))
  }

  let halt = await run()
  /** The server needs no password. The URL includes one only because real URLs do. */
  const url = `postgres://postgres:password@localhost:${port}/postgres`
  return {
    url,
    log,
    /** Executes a program that comes with PostgreSQL, in the folder of the server. */
    tool,
    /** Stops the server immediately, losing whatever it holds only in memory. */
    crash: () => halt("QUIT"),
    promote: () => tool("pg_ctl", "-D", data, "--wait", "promote"),
    /**
     * Backs up the server's files. Returns a function that stops the server, restores the backup and restarts the
     * server.
     */
    backUp: async () => {
      const backup = join(folder, "backup")
      await copyOf(url, backup)
      return async () => {
        await halt()
        rmSync(data, { recursive: true })
        await execute("cp", ["-a", backup, data])
        halt = await run()
      }
    },
    stop: () => halt(),
    start: async () => {
      halt = await run()
    },
    /** Stops the server and deletes its files. */
    end: async () => {
      await halt()
      rmSync(folder, { recursive: true })
    }
  }
}
