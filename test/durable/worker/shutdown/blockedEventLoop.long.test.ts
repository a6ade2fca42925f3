import { spawn } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { newSchema, serverOfTests } from "../../postgres.ts"

const server = serverOfTests()

// Each freeze outlasts the worker's lease on the run, so another worker takes the run over.
it.each(["a file", "a server"])(
  "a run is marked as blocked if its step repeatedly freezes the worker's event loop (location of the journal: %s)",
  async (kind) => {
    const folder = mkdtempSync(join(tmpdir(), "sluice-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const journal = kind === "a file" ? [join(folder, "runs.db")] : [server().url, newSchema()]
    const program = ["--import", "./test/support/register.mjs", join(import.meta.dirname, "blockingWorker.ts")]
    let log = ""
    for (const _ of [1, 2]) {
      const child = spawn(process.execPath, [...program, join(folder, "marks"), ...journal])
      onTestFinished(() => void child.kill("SIGKILL"))
      for (const output of [child.stdout, child.stderr]) output.on("data", (text) => (log += text))
    }
    await vi.waitFor(() => expect(log).toContain("is blocked"), { timeout: 120_000 })
    expect(log).toContain("Run 'r-1' of workflow 'Report' was taken from this process in state 'Render'")
    expect(log).toMatch(/fell silent 3 times in state 'Render'.*`lease`/)
  },
  150_000
)
