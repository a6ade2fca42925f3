/** Child processes of tests. No wait for them is without a limit, and none continues after the child has died. */
import { type ChildProcess, type ExecFileSyncOptions, execFile, execFileSync } from "node:child_process"
import { once } from "node:events"
import { promisify } from "node:util"

/** Options that kill a program that hangs. The limit is below that of a test, and far above the time that a busy machine needs. */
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

/** Waits for the end of a child, which may have ended already. */
const endOf = async (child: ChildProcess): Promise<void> => {
  if (!hasEnded(child)) await once(child, "exit")
}

/** Kills a child, and waits for its end. */
export const kill = (child: ChildProcess): Promise<void> => {
  child.kill("SIGKILL")
  return endOf(child)
}

/** Waits for something that a child does. Fails if the child ends first. */
export const whileAlive = <A>(child: ChildProcess, waiting: Promise<A>): Promise<A> =>
  Promise.race([
    waiting,
    endOf(child).then(() => {
      throw new Error(`'${child.spawnargs.join(" ")}' has ended with ${child.exitCode ?? child.signalCode}`)
    })
  ])
