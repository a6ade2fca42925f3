/** A server of PostgreSQL on this machine. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { chownSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { createInterface } from "node:readline"
import { execute, executeSync } from "../support/children.ts"
import { freePort } from "../support/ports.ts"
import { findProgram } from "../support/programs.ts"

/** Starts a server, and stops it when the input ends: it does not outlive this process, not even one that is killed. */
export const script = `"$@" & exec 2>&-; read -r _; kill -INT $!; wait $!`

/** Where the files of new servers are kept. */
const cache = join(import.meta.dirname, "../../node_modules/.cache/sluice")

/** As whom the server runs, if not as we do: it refuses to be root. */
const findUser = () => {
  if (process.getuid?.() !== 0) return undefined
  const idOf = (kind: "-u" | "-g") => Number(executeSync("id", [kind, "nobody"]))
  return { uid: idOf("-u"), gid: idOf("-g") }
}

/**
 * Starts a server that can be stopped and started again. Unless it is `safe`, what it has written is lost when the machine is cut off:
 * that is no matter in a test.
 */
export const startServer = async ({ safe = false } = {}) => {
  const postgres = findProgram("postgresql")
  const port = await freePort()
  const folder = mkdtempSync(join(tmpdir(), "sluice-postgres-"))
  const data = join(folder, "data")
  const user = findUser()
  if (user) chownSync(folder, user.uid, user.gid)
  const options = { cwd: folder, ...user }
  const settings = ["--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync"]
  const version = await execute(postgres, ["--version"])
  // Made once for each version and user, it is copied in a tenth of the time.
  const template = join(cache, `${version.trim()} of ${process.getuid?.()}`.replace(/[^\w.]+/g, "-"))
  if (existsSync(template)) await execute("cp", ["-a", template, data])
  else {
    await execute(join(dirname(postgres), "initdb"), [...settings, data], options)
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
    const server = spawn("sh", ["-c", script, "sh", ...command], { ...options, stdio: ["pipe", "ignore", "pipe"] })
    const ended = once(server, "exit")
    const halt = async () => {
      server.stdin.end()
      await ended
    }
    const ready = new Promise<boolean>((resolve) => {
      createInterface(server.stderr).on("line", (line) => {
        log.push(line)
        if (line.includes("ready to accept connections")) resolve(true)
      })
      ended.then(() => resolve(false))
    })
    if (await ready) return halt
    throw new Error(log.join("\n"))
  }

  let halt = await run()
  return {
    /** It has a password because those of users have one: the server lets everybody in. */
    url: `postgres://postgres:password@localhost:${port}/postgres`,
    log,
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
