/** Plays lives with this simulator and other sources of the library, in a child process. */
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { mkdirSync, mkdtempSync, rmSync } from "node:fs"
import { join } from "node:path"
import { hasEnded, kill, limited, whileAlive } from "../../support/children.ts"
import type { Life } from "../life/Life.ts"
import type { Outcome } from "../play.ts"

export const root = join(import.meta.dirname, "../../..")

/** Sources in this folder find the packages of the project. */
export const cache = join(root, ".cache/simulator")

const execArgv = ["--single-threaded-gc", "--min-semi-space-size=64", "--import", "./test/support/register.mjs"]

export class OtherBuild {
  private readonly write: (folder: string) => void
  private started: { readonly child: ChildProcess; readonly folder: string } | undefined

  /** `write` puts `src` and `package.json` into a folder. It is called for the first life. */
  constructor(write: (folder: string) => void) {
    this.write = write
  }

  /** Plays one life at a time. */
  async play(life: Life): Promise<Outcome> {
    this.started ??= this.start()
    const { child } = this.started
    child.send(life)
    const [outcome] = await whileAlive(child, once(child, "message", { signal: AbortSignal.timeout(limited.timeout) }))
    return outcome
  }

  /** Lets the process stop its database server. */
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
    // Each life leaves a listener for the end of the process.
    const child = fork(join(import.meta.dirname, "player.ts"), { cwd: root, env, execArgv }).setMaxListeners(0)
    return { child, folder }
  }
}
