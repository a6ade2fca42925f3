/** Helpers for child processes in tests. Every wait has a time limit, and ends if the child process dies. */
import { type ChildProcess, type ExecFileSyncOptions, execFile, execFileSync } from "node:child_process"
import { once } from "node:events"
import { promisify } from "node:util"

/**
 * Options that kill a hanging program. The limit is below the test timeout, but far above the time that a busy machine
 * needs.
 */
export const limited = { timeout: 480_000, killSignal: "SIGKILL" } as const

type Options = Pick<ExecFileSyncOptions, "cwd" | "env" | "uid" | "gid">

/** Executes a program, and returns its output. The timeout of a test cannot end such a call, because it blocks the event loop. */
export const executeSync = (
  program: string,
  args: ReadonlyArray<string>,
  options: Options & Pick<ExecFileSyncOptions, "stdio"> = {}
): string => execFileSync(program, args, { ...limited, ...options, encoding: "utf8" })

/** Executes a program without blocking, and returns its output. */
export const execute = async (program: string, args: ReadonlyArray<string>, options: Options = {}): Promise<string> =>
  (await promisify(execFile)(program, args, { ...limited, ...options })).stdout

export const hasEnded = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null

/** Waits for a child process to exit, unless it has already exited. */
const endOf = async (child: ChildProcess): Promise<void> => {
  if (!hasEnded(child)) await once(child, "exit")
}

/** Kills a child process, and waits for it to exit. */
export const kill = (child: ChildProcess): Promise<void> => {
  child.kill("SIGKILL")
  return endOf(child)
}

/** Waits for a Promise, but fails if the child process exits first. */
export const whileAlive = <A>(child: ChildProcess, waiting: Promise<A>): Promise<A> =>
  Promise.race([
    waiting,
    endOf(child).then(() => {
      throw new Error(`'${child.spawnargs.join(" ")}' has ended with ${child.exitCode ?? child.signalCode}`)
    })
  ])
