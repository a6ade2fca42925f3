/** A real process that runs a `Durable.group` receives SIGTERM, as in a deploy. */
import { spawn } from "node:child_process"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { limited } from "../../../support/children.ts"
import { newFile } from "../../files.ts"

/** Runs the worker until it ends, and returns the steps that it began. Sends SIGTERM once `terminateAfter` have begun. */
const runWorker = async (filename: string, terminateAfter?: number): Promise<ReadonlyArray<string>> => {
  const register = join(import.meta.dirname, "../../../support/register.mjs")
  const args = [join(import.meta.dirname, "shopProcess.ts"), filename, terminateAfter === undefined ? "run" : "hold"]
  const child = spawn(process.execPath, ["--import", register, ...args], { ...limited, stdio: ["ignore", "pipe", 2] })
  const exited = new Promise((resolve) => child.once("exit", (_, signal) => resolve(signal)))
  const steps: Array<string> = []
  for await (const line of createInterface(child.stdout!))
    if (steps.push(line) === terminateAfter) child.kill("SIGTERM")
  assert.isNull(await exited, "The process did not end by itself")
  return steps.toSorted()
}

it.live("after SIGTERM, a parent, its children and an unrelated workflow finish their steps and begin no other", () =>
  Effect.gen(function* () {
    const filename = yield* newFile
    assert.deepStrictEqual(yield* Effect.promise(() => runWorker(filename, 3)), ["book a", "book b", "write"])
    assert.deepStrictEqual(yield* Effect.promise(() => runWorker(filename)), ["label a", "label b", "send"])
  })
)
