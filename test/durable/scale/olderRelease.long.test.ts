/** Runs release 0.5.0 from its own sources beside this build. Each must notice the other's writes without polling. */
import { mkdtempSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as PostgresJournal from "sluice/durable/postgres"
import { afterAll, it } from "vitest"
import { extract } from "../../support/commits.ts"
import { go, openClient, openWorker } from "./application.ts"
import { databasesOfTests } from "./databases.ts"

const newDatabase = databasesOfTests()

const folder = mkdtempSync(join(tmpdir(), "sluice-release-"))
afterAll(() => rmSync(folder, { recursive: true }))
extract("37ad4918", ["src", "package.json"], folder)
symlinkSync(join(import.meta.dirname, "../../../node_modules"), join(folder, "node_modules"))
const load = (path: string) => import(join(folder, "src", path))

const builds = {
  "0.5.0": {
    code: { library: { ...(await load("index.ts")), ...(await load("promise/index.ts")) } },
    layer: (await load("durable/backends/postgres/PostgresJournal.ts")).layer
  },
  current: { code: {}, layer: PostgresJournal.layer }
}

it.each([
  ["0.5.0", "current"],
  ["current", "0.5.0"]
] as const)("a %s worker serves a %s client, and that build rescues what the worker cannot read", async (...names) => {
  const [worker, client] = [builds[names[0]], builds[names[1]]]
  const db = await newDatabase()
  await openWorker(db.journal({}, worker.layer), 3, { ...worker.code, isOld: true })
  const web = (await openClient(db.journal({}, client.layer), 2, client.code))[1]!
  await db.quiet()
  for (const [id, runs] of Object.entries({ alone: web, within: web.with({ transaction: db.client }) }))
    for (const status of ["waiting", "done"]) {
      await db.sql("begin")
      await (status === "waiting" ? runs.start("wait", { id }) : runs.signal(id, go))
      await db.sql("commit")
      await db.until(`id = '${id}' and status = '${status}'`)
    }
  await web.start("new")
  await db.until("status = 'blocked'")
  await openWorker(db.journal({}, client.layer), 3, client.code)
  for (let done = 3; done < 10; done++) {
    await db.until("status = 'done'", done)
    await web.start("new")
  }
})
