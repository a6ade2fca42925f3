/** Kills a real process during an activity, and cancels the run before another process can repeat the work. */
import { globSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it, onTestFinished } from "vitest"
import { execute } from "../../support/children.ts"
import { serverOfTests } from "../postgres.ts"

const server = serverOfTests()
const program = [
  "--import",
  join(import.meta.dirname, "../../support/register.mjs"),
  fileURLToPath(new URL("./killedProcess.ts", import.meta.url))
]

it.each(["SQLite", "PostgreSQL"])(
  "cancelling after a kill undoes finished and unfinished activities (%s)",
  async (database) => {
    const folder = mkdtempSync(join(tmpdir(), "sluice-activity-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const run = (phase: string) =>
      execute(process.execPath, [...program, phase, folder, ...(database === "SQLite" ? [] : [server().url])])
    const rows = () => globSync("*.row", { cwd: folder }).sort()

    await expect(run("start")).rejects.toMatchObject({ signal: "SIGKILL" })
    expect(rows()).toEqual(["finished.row", "unfinished.row"])
    expect(await run("cancel")).toContain("status: cancelled")
    expect(rows()).toEqual([])
  }
)
