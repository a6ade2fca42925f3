import { spawn } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { newSchema, serverOfTests } from "../../postgres.ts"

const server = serverOfTests()

it.each(["a file", "a server"])(
  "a run becomes blocked if its step keeps freezing the event loop for longer than the lease (journal in %s)",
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
