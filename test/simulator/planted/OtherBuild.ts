/** Runs scenarios against a different version of the library's sources, using this simulator in a child process. */
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { mkdirSync, mkdtempSync, rmSync } from "node:fs"
import { join } from "node:path"
import { hasEnded, kill, limited, whileAlive } from "../../support/children.ts"
import type { Life } from "../life/Life.ts"
import type { Outcome } from "../play.ts"

export const root = join(import.meta.dirname, "../../..")

/** This folder is inside the project, so sources copied here can resolve its `node_modules`. */
export const cache = join(root, ".cache/simulator")

const execArgv = ["--single-threaded-gc", "--min-semi-space-size=64", "--import", "./test/support/register.mjs"]

export class OtherBuild {
  private readonly write: (folder: string) => void
  private started: { readonly child: ChildProcess; readonly folder: string } | undefined

  /**
   * `write` must put `src` and `package.json` into the given folder. It is called just before the first scenario runs.
   */
  constructor(write: (folder: string) => void) {
    this.write = write
  }

  /** Runs a scenario in the child process. Calls must not overlap. */
  async simulate(life: Life): Promise<Outcome> {
    this.started ??= this.start()
    const { child } = this.started
    child.send(life)
    const [outcome] = await whileAlive(child, once(child, "message", { signal: AbortSignal.timeout(limited.timeout) }))
    return outcome
  }

  /** Disconnects rather than kills the child process, so that it can stop its database server. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.started === undefined) return
    const { child, folder } = this.started
    if (child.connected) child.disconnect()
    if (!hasEnded(child)) await once(child, "exit", { signal: AbortSignal.timeout(60_000) }).catch(() => kill(child))
    rmSync(folder, { recursive: true })
  }

  private start() {
    mkdirSync(cache, { recursive: true })
    const folder = mkdtempSync(join(cache, "sources-"))
    this.write(folder)
    const env = { ...process.env, SLUICE_SOURCES: folder }
    // Each scenario adds a listener for the child's exit, so turn off the listener limit.
    const child = fork(join(import.meta.dirname, "player.ts"), { cwd: root, env, execArgv }).setMaxListeners(0)
    return { child, folder }
  }
}
