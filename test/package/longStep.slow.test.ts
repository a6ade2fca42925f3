/** Stops the recipe for long steps as Ctrl-C and systemd do, which signal the step's child process too. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { execute, hasEnded, limited, whileAlive } from "../support/children.ts"
import { paste, root } from "../support/guide.ts"
import { recipeLines } from "./recipes.ts"

/** A shell script stands in for `pg_dump`. It hangs in the first process, and finishes in the second. */
const recipe = recipeLines("A long step", (section) => section.replace('"pg_dump", ["--dbname"', '"sh", ["-c"'))
const script = 'echo rows; [ -n "$RESTARTED" ] || exec sleep 600'

const worker = `
import { Fiber, Layer, Logger } from "effect"
import * as SqliteJournal from "sluice/durable/sqlite"
${recipe.filter((line) => !line.startsWith("declare ")).join("\n")}
const append = (_, chunk) => Effect.sync(() => void process.stdout.write(chunk))
const remove = () => Effect.void

// The second process starts a minute later, so that the test need not wait for the retry's delay.
const { now } = Date
if (process.env.RESTARTED) Date.now = () => now() + 60_000

const fiber = Effect.gen(function* () {
  yield* Durable.start(Backup, ${JSON.stringify(script)}, { id: "b" })
  const isOver = ({ status }) => status === "done" || status === "blocked"
  console.log((yield* Effect.repeat(Effect.delay(Durable.get(Backup, "b"), 20), { until: isOver })).status)
}).pipe(
  Effect.provide(Layer.provide(live, SqliteJournal.layer({ filename: "runs.db" }))),
  Effect.provide(Logger.layer([])),
  Effect.runFork
)
process.once("SIGTERM", () => Effect.runFork(Fiber.interrupt(fiber)))
`

it("the next process finishes a backup after a SIGTERM to the whole process group", async () => {
  const cwd = paste({ files: new Map([["worker.ts", worker]]) })
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const args = ["--no-warnings", "--import", join(root, "test/support/register.mjs"), "worker.ts"]

  // `detached` gives the worker a new process group, whose id is the worker's own.
  const first = spawn(process.execPath, args, { ...limited, cwd, detached: true, stdio: ["ignore", "pipe", "inherit"] })
  onTestFinished(() => void (hasEnded(first) || process.kill(-first.pid!, "SIGKILL")))
  expect(String(await whileAlive(first, once(first.stdout, "data")))).toBe("rows\n")
  process.kill(-first.pid!, "SIGTERM")
  expect(await once(first, "exit")).toEqual([0, null])

  expect(await execute(process.execPath, args, { cwd, env: { ...process.env, RESTARTED: "true" } })).toBe(
    "rows\ndone\n"
  )
})
