/**
 * Plants bugs in a copy of the engine, to show that `npm run laws` finds them without `--full`. Each shows only in a
 * backlog or only in one journal, where the command plays just enough test cases to cover the pairs.
 */
import { spawnSync } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"

const root = join(import.meta.dirname, "../..")

const copyRepository = () => {
  const copy = mkdtempSync(join(tmpdir(), "sluice-planted-"))
  onTestFinished(() => rmSync(copy, { recursive: true }))
  for (const path of ["package.json", "src", "test"]) cpSync(join(root, path), join(copy, path), { recursive: true })
  for (const path of ["node_modules", ".ci", ".programs"]) symlinkSync(join(root, path), join(copy, path))
  return copy
}

const checkLaws = (cwd: string, only: string) =>
  spawnSync("npm", ["run", "--silent", "laws", "--", "--threads", "1", "--only", only], { cwd, encoding: "utf8" })

// `only` saves time. It selects among the command's usual test cases, and adds none.
it.each([
  {
    bug: "a resumed run forgets the part of its backlog that is not loaded",
    file: "worker/execution/Execution.ts",
    right: "inbox.recover(read.hasMoreSignals)",
    wrong: "inbox.recover(false)",
    only: "^SQLite.*wait.*backlog.*shutdown",
    law: "3 Order"
  },
  {
    bug: "the rest of a backlog is read, but never received",
    file: "worker/inbox/Inbox.ts",
    right: "this.hasMoreSignals = false",
    wrong: "",
    only: "^memory.*wait.*backlog.*shutdown",
    law: "7 Progress"
  },
  {
    bug: "SQLite loads one signal too few of a backlog",
    file: "backends/sqlite/shared/statements.ts",
    right: "firstSignals - 1",
    wrong: "firstSignals - 2",
    only: "^SQLite.*wait.*backlog.*shutdown",
    law: "3 Order"
  },
  {
    bug: "PostgreSQL loads a store without the current state's changes",
    file: "backends/postgres/loadRuns.ts",
    right: "sluice_store(run.n, run.seq + 1,",
    wrong: "sluice_store(run.n, run.seq,",
    only: "^PostgreSQL.*hears.*shutdown",
    law: "4 One write"
  },
  {
    bug: "`Durable.work` rounds its next time up to a minute",
    file: "worker/serverless/work.ts",
    right: "Math.ceil(next)",
    wrong: "Math.ceil(next / 60_000) * 60_000",
    only: "^calls / deadline of a wait / nothing",
    law: "6 Limits"
  }
])("the laws notice that $bug", ({ file, law, only, right, wrong }) => {
  const copy = copyRepository()
  const path = join(copy, "src/durable", file)
  const source = readFileSync(path, "utf8")
  expect(source).toContain(right)
  const control = checkLaws(copy, only)
  expect(control.status, control.stdout + control.stderr).toBe(0)

  writeFileSync(path, source.replace(right, wrong))
  expect(checkLaws(copy, only)).toMatchObject({ status: 1, stdout: expect.stringContaining(`law ${law}`) })
})

it("the laws fail if no test case is selected", () => {
  expect(checkLaws(root, "MySQL")).toMatchObject({ status: 2, stderr: expect.stringContaining("No test case matches") })
})
