/** Drives durable runs with the `sluice` command. */
import assert from "node:assert/strict"
import { join } from "node:path"
import { Effect, Semaphore } from "effect"
import type { Storage } from "../storage.ts"
import { type Driver, idsOf } from "./Driver.ts"

const main = new URL("dist/operate/cli/main.js", import.meta.resolve("sluice/package.json"))
const oneAtATime = Semaphore.makeUnsafe(1)
let commandCount = 0

export const deployedModule = join(import.meta.dirname, "../deployed.ts")

/**
 * Executes the CLI's entry point in this process, and returns what it prints. In a new process, loading Node and Sluice
 * would take longer than most commands, and so hide how they grow.
 */
export const sluice = (...args: ReadonlyArray<string>): Effect.Effect<string> =>
  Effect.promise(async () => {
    const [{ argv, exit }, { error, log }] = [process, console]
    const [output, errors] = [[] as string[], [] as string[]]
    const { promise: exited, resolve } = Promise.withResolvers<unknown>()
    // Each command adds a listener to both streams.
    for (const stream of [process.stdout, process.stderr]) stream.removeAllListeners("error")
    Object.assign(process, { argv: ["node", "sluice", ...args], exit: resolve })
    Object.assign(console, { log: (text: string) => output.push(text), error: (text: string) => errors.push(text) })
    try {
      await import(`${main}?${commandCount++}`)
      assert.equal(await exited, 0, [...output, ...errors].join("\n"))
      return output.join("\n")
    } finally {
      Object.assign(process, { argv, exit })
      Object.assign(console, { error, log })
    }
  }).pipe(oneAtATime.withPermit)

/** The CLI returns no outcome and reads no stream, so `service` does that. */
export const cliDriver = ({ flags }: Storage, service: Driver): Driver => {
  const runs = (...args: ReadonlyArray<string>) => sluice("runs", ...args, ...flags)
  const json = <A>(...args: ReadonlyArray<string>) => Effect.map(runs(...args), (text): A => JSON.parse(text))
  return {
    ...service,
    start: (cart) => {
      const tags = JSON.stringify({ customer: cart.customer })
      return runs("start", deployedModule, "--export", "order", "--input", JSON.stringify(cart), "--tags", tags)
    },
    signal: (id, signal, line) =>
      Effect.map(runs("signal", id, signal, JSON.stringify(line)), (text) =>
        signal === "Price" ? Number(text) : text
      ),
    list: ({ status, tags }) => {
      const filter = [...(status ? ["--status", status] : []), ...(tags ? ["--tag", `customer=${tags.customer}`] : [])]
      return idsOf(json("list", "--json", "--limit", "1000000", ...filter))
    },
    history: (id) => Effect.map(json<{ path: Array<unknown> }>("show", id, "--json"), (run) => run.path.length),
    bulk: (command, status) => runs(command, "--status", status)
  }
}
