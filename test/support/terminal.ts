/**
 * Parses and replays the `console` blocks of a page, in which each command follows `$ ` and is followed by its output.
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import type { Block } from "./blocks.ts"
import { limited } from "./children.ts"

export interface Command {
  readonly line: string
  /** A last line `^C` stands for Ctrl-C, and `Killed` for SIGKILL. */
  readonly output: ReadonlyArray<string>
}

export const commandsIn = (blocks: ReadonlyArray<Block>): ReadonlyArray<Command> =>
  blocks
    .filter(({ info }) => info === "console")
    .flatMap(({ code }) => `\n${code.join("\n")}`.split("\n$ ").slice(1))
    .map((text) => text.split("\n"))
    .map(([line, ...output]) => ({ line: line!, output }))

/**
 * Joins commands and their output into a comparable string. INFO logs are dropped because they contain timestamps, and
 * each distinct random segment of an idempotency key is replaced by a number.
 */
export const transcriptOf = (commands: ReadonlyArray<Command>): string => {
  const random: Array<string> = []
  return commands
    .flatMap(({ line, output }) => [`$ ${line}`, ...output])
    .filter((line) => !/^\[[\d:.]+\] INFO /.test(line))
    .join("\n")
    .replace(/(?<=o-\d\/)[0-9a-z]{8}(?=\/)/g, (part) => `random ${random.indexOf(part) + 1 || random.push(part)}`)
}

/** Executes a command in a shell. `line` may differ from the command's own in how it finds its program. */
export const type = async (command: Command, line: string, cwd: string, env = process.env): Promise<Command> => {
  const child = spawn("sh", ["-c", `exec ${line} 2>&1`], { ...limited, cwd, env: { ...env, NO_COLOR: "1" } })
  let text = ""
  const linesSoFar = () => text.split("\n").slice(0, -1)
  child.stdout.setEncoding("utf8").on("data", (chunk) => {
    text += chunk
    if (command.output.at(-1) === "^C" && linesSoFar().length >= command.output.length - 1) child.kill("SIGINT")
  })
  const [code, signal] = await once(child, "close")
  const end = signal === "SIGINT" ? ["^C"] : signal === "SIGKILL" ? ["Killed"] : code === 0 ? [] : [`exit ${code}`]
  return { line: command.line, output: [...linesSoFar(), ...end] }
}
