/** Tests the SQLite and PostgreSQL journals on other JavaScript runtimes, which `.ci/programs --runtimes` installs. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { afterAll, beforeAll, expect, it } from "vitest"
import { serverOfTests } from "../durable/postgres.ts"
import { execute, kill, limited, whileAlive } from "../support/children.ts"
import { bundle } from "./bundle.ts"

const server = serverOfTests()

let folder: string
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "sluice-runtimes-"))
  writeFileSync(join(folder, "shop.mjs"), await bundle("shop.ts", "esm"))
})
afterAll(() => rmSync(folder, { recursive: true }))

const shop = (runtime: string, role: "hang" | "finish", journal: string) => {
  const name = runtime.replace(/@.*/, "")
  const program = join(import.meta.dirname, "../../.programs/runtimes", runtime, "bin", name)
  const where = journal === "a file" ? `${runtime}.db` : server().url
  const args = [...(name === "deno" ? ["run", "-A", "--no-remote"] : []), "shop.mjs", role, where, runtime]
  const env = { ...process.env, DO_NOT_TRACK: "1", DENO_NO_UPDATE_CHECK: "1", DENO_DIR: join(folder, "deno") }
  return [program, args, { cwd: folder, env }] as const
}

it.each(
  ["bun@1.5", "deno@2.9"].flatMap((runtime) => ["a file", "PostgreSQL"].map((journal) => [runtime, journal] as const))
)(
  "a run resumes with the same idempotency key after its process is killed (runtime and journal: %s, %s)",
  async (runtime, journal) => {
    const [program, args, options] = shop(runtime, "hang", journal)
    const first = spawn(program, args, { ...options, ...limited, stdio: ["ignore", "pipe", "inherit"] })
    const [key] = await whileAlive(first, once(createInterface(first.stdout), "line"))
    await kill(first)
    expect(key).toMatch(/^o-1/)
    expect(await execute(...shop(runtime, "finish", journal))).toBe(`${key}\nShipped\n`)
  }
)

it("on Node 20, opening a SQLite journal fails with a message that lists the supported runtimes", async () => {
  expect(await execute(...shop("node@20", "finish", "a file"))).toContain(
    "SQLite needs Node 26, Bun 1.5, Deno 2.9 or a later one, and this is Node 20."
  )
})
