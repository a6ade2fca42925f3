/** Interrupts a real process. `unhandledFailures.test.ts` has the other ways to interrupt a run. */
import { spawn } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"

it.for(["run", "fork"])(
  "after Ctrl-C, a failed compensation is printed to the terminal exactly once (method that starts the run: `%s`)",
  async (how) => {
    const program = fileURLToPath(new URL("../../../support/interrupted.ts", import.meta.url))
    const child = spawn(process.execPath, [program, how], { env: { ...process.env, NO_COLOR: "1" } })
    let output = ""
    const read = (chunk: Buffer) => {
      const wasReady = output.includes("ready")
      output += chunk.toString()
      // Interrupt the process as soon as it reports that its step has completed.
      if (!wasReady && output.includes("ready")) child.kill("SIGINT")
    }
    child.stdout.on("data", read)
    child.stderr.on("data", read)
    await new Promise((resolve) => child.on("close", resolve))
    expect(output).toContain("ready")
    expect(output).toContain("Compensations of an interrupted run failed")
    expect(output).toContain("'Charge': Error: no refund")
    expect(output.match(/could not be rolled back/g)).toHaveLength(1)
  }
)
