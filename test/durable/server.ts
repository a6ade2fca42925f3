/** A server of PostgreSQL on this machine. */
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
 * Starts a server, and stops it when the input ends: it does not outlive this process, not even one that is killed. The input may name the
 * signal.
 */
export const script = `"$@" & exec 2>&-; read -r signal; [ "$signal" ] || signal=INT; kill -$signal $!; wait $!`

/** Where the files of new servers are kept. */
const cache = join(import.meta.dirname, "../../node_modules/.cache/sluice")

/** As whom the server runs, if not as we do: it refuses to be root. */
export const findUser = () => {
  if (process.getuid?.() !== 0) return undefined
  const idOf = (kind: "-u" | "-g") => Number(executeSync("id", [kind, "nobody"]))
  return { uid: idOf("-u"), gid: idOf("-g") }
}

interface Options {
  readonly safe?: boolean
  /** URL of a server of which this one is a streaming replica. */
  readonly follows?: string
  /** Each has the form `name=value`. */
  readonly settings?: ReadonlyArray<string>
}

export type Server = Awaited<ReturnType<typeof startServer>>

/**
 * Starts a server that can be stopped and started again. Unless it is `safe`, what it has written is lost when the machine is cut off:
 * that is no matter in a test.
 */
export const startServer = async ({ follows, safe = false, settings = [] }: Options = {}) => {
  // The other programs are beside it, and not beside a link to it.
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
  // Made once for each version and user, it is copied in a tenth of the time.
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
      // Another process was faster.
      rmSync(copy, { recursive: true })
    }
  }

  /** The lines that the server has logged. */
  const log: Array<string> = []

  /** Starts it; gives what stops it. */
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
  /** It has a password because those of users have one: the server lets everybody in. */
  const url = `postgres://postgres:password@localhost:${port}/postgres`
  return {
    url,
    log,
    /** Executes a program that comes with PostgreSQL, in the folder of the server. */
    tool,
    /** Ends it at once. What it has only in memory is lost. */
    crash: () => halt("QUIT"),
    promote: () => tool("pg_ctl", "-D", data, "--wait", "promote"),
    /** Copies its files. Returns a function that stops it, puts the copy back, and starts it. */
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
    /** Stops it for good. */
    end: async () => {
      await halt()
      rmSync(folder, { recursive: true })
    }
  }
}
