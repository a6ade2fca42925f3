/**
 * Linux does not end process 1 for a signal that it has no handler for. Becoming process 1 needs privileges, so the CLI
 * is only told that it is, and must then exit by itself instead of being killed.
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as SqliteJournal from "sluice/durable/sqlite"
import { newFile } from "../../durable/files.ts"
import { limited } from "../../support/children.ts"

it.live.each([
  { pid: 1, signal: "SIGTERM", end: [143, null] },
  { pid: 1, signal: "SIGINT", end: [130, null] },
  { pid: 2, signal: "SIGTERM", end: [null, "SIGTERM"] }
] as const)("as process $pid, the CLI ends on $signal", ({ end, pid, signal }) =>
  Effect.gen(function* () {
    const filename = yield* newFile
    yield* Layer.build(SqliteJournal.layer({ filename }))
    const setPid = `data:text/javascript,Object.defineProperty(process, "pid", { value: ${pid} })`
    const args = ["--import", setPid, "../../../src/operate/cli/main.ts", "runs", "serve", "--db", filename]
    const cli = spawn(process.execPath, args, { ...limited, cwd: import.meta.dirname })
    cli.stdout.once("data", () => cli.kill(signal))
    expect(yield* Effect.promise(() => once(cli, "exit"))).toEqual(end)
  })
)
