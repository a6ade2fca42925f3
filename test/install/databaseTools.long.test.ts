/** Tests the manual's advice on sharing a database, with the packed package and the real ORMs and migration tools. */
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect } from "effect"
import { afterAll, beforeAll, expect, inject, it } from "vitest"
import { connect, serverOfTests } from "../durable/postgres.ts"
import { blocksOf, nameOf } from "../support/blocks.ts"
import { execute } from "../support/children.ts"

const readPage = (path: string) => readFileSync(join(import.meta.dirname, "../../docs", path), "utf8")
const blocks = blocksOf("", readPage("production/databases.md") + readPage("reference/databases.md"))
const fileInManual = (name: string) => blocks.find((block) => nameOf(block) === name)!.code.join("\n")
const transactionInManual = (tool: string) =>
  new RegExp(`^\\| ${tool} \\| \`(.*?)\``, "m").exec(readPage("reference/transactions.md"))![1]

const server = serverOfTests()
let root: string
let databaseCount = 0

const install = async (name: string, packages: ReadonlyArray<string>) => {
  const cwd = join(root, name)
  mkdirSync(cwd)
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }')
  await execute("npm", ["install", "--no-audit", "--no-fund", "--ignore-scripts", ...packages], { cwd })
  return cwd
}

beforeAll(async () => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "sluice-database-tools-")))
  const cwd = await install("app", [
    inject("packed"),
    ..."effect @effect/sql-pg zod pg typeorm@1 knex@3 sequelize@6".split(" ")
  ])
  for (const name of ["order.ts", "journal.ts"]) writeFileSync(join(cwd, name), fileInManual(name))
})
afterAll(() => rmSync(root, { recursive: true }))

const query = (url: string, text: string) =>
  Effect.runPromise(Effect.scoped(Effect.flatMap(connect(url), (sql) => sql.unsafe<{ name: string }>(text))))

const listTables = async (url: string) =>
  (await query(url, "select relname::text as name from pg_stat_user_tables order by 1")).map(({ name }) => name)

const runProgram = (url: string, code: string) => {
  const program = `
    import * as PostgresJournal from "sluice/durable/postgres"
    import { open } from "sluice/promise"
    import { Order, order } from "./order.ts"
    const url = ${JSON.stringify(url)}
    const options = { journal: PostgresJournal.layer({ url }), logger: false }
    ${code}`
  return execute(process.execPath, ["--input-type=module", "--eval", program], { cwd: join(root, "app") })
}

/** Creates a database with the journal's tables and `sluice_once`. */
const createDatabase = async () => {
  const name = `shop${++databaseCount}`
  await query(server().url, `create database ${name}`)
  const url = new URL(`/${name}`, server().url).href
  await runProgram(
    url,
    `import { PgClient } from "@effect/sql-pg"
    import { Effect, Redacted } from "effect"
    import { once } from "sluice/durable"
    const workflow = Order.implement({ Pack: once(({ to }) => Effect.succeed(to.Shipped())) })
    await using orders = await open(workflow, { ...options, provide: [PgClient.layer({ url: Redacted.make(url) })] })
    await orders.wait(await orders.start({ item: "lamp" }, { id: "first" }))`
  )
  return url
}

it.each([
  ["0.31", "0.45"],
  ["1.0.0-rc.6", "1.0.0-rc.6"]
])("`drizzle-kit push` leaves Sluice's tables alone only with the manual's filters (%s)", async (kit, orm) => {
  const cwd = await install(kit, [`drizzle-kit@${kit}`, `drizzle-orm@${orm}`, "pg"])
  const url = await createDatabase()
  const before = await listTables(url)
  expect(before).toEqual(expect.arrayContaining(["sluice_once", "sluice_run"]))
  const schema = `import { pgTable, text } from "drizzle-orm/pg-core"
    export const sales = pgTable("sales", { id: text() })`
  writeFileSync(join(cwd, "schema.ts"), schema)
  const push = (config: string) => {
    writeFileSync(join(cwd, "drizzle.config.ts"), config)
    const env = { ...process.env, DATABASE_URL: url }
    return execute(process.execPath, ["node_modules/.bin/drizzle-kit", "push", "--force"], { cwd, env })
  }
  const config = fileInManual("drizzle.config.ts")
  expect(await push(config)).not.toContain("sluice_")
  expect(await listTables(url)).toEqual(["sales", ...before])
  // Depending on its version, the tool drops a table or exits with an error that asks for a confirmation.
  const output = await push(config.replace(/.*Filter.*/g, "")).catch(({ stdout }) => stdout)
  expect(output.includes("sluice_") || !(await listTables(url)).includes("sluice_once")).toBe(true)
})

const connectTypeOrm = (option: string) => `import { DataSource, EntitySchema } from "typeorm"
  const entities = [new EntitySchema({ name: "sales", columns: { id: { type: "text", primary: true } } })]
  const db = await new DataSource({ type: "postgres", url, entities, ${option}: true }).initialize()`

const connectKnex = `import knex from "knex"
  const db = knex({ client: "pg", connection: url })
  await db.schema.createTable("sales", (table) => table.text("id"))`

const connectSequelize = `import { Sequelize } from "sequelize"
  const sequelize = new Sequelize(url, { logging: false }), db = sequelize
  db.define("sales", {})
  await db.sync({ force: true })`

it.each([
  ["TypeORM", connectTypeOrm("synchronize"), "manager", transactionInManual("TypeORM"), "destroy"],
  ["TypeORM's query runner", connectTypeOrm("synchronize"), "manager", "manager.queryRunner", "destroy"],
  ["Knex", connectKnex, "trx", transactionInManual("Knex"), "destroy"],
  ["Sequelize", connectSequelize, "transaction", transactionInManual("Sequelize"), "close"]
])(
  "%s leaves Sluice's tables alone, and starts a run only if it commits",
  async (_, setUp, name, transaction, close) => {
    const url = await createDatabase()
    const before = await listTables(url)
    const output = await runProgram(
      url,
      `${setUp}
    await using orders = await open.client(Order, options)
    for (const id of ["rolled back", "committed"])
      await db.transaction(async (${name}) => {
        await orders.with({ transaction: ${transaction} }).start({ item: "$1?" }, { id })
        if (id === "rolled back") throw new Error(id)
      }).catch(({ message }) => console.log(message))
    console.log((await orders.list()).map(({ id }) => id).join())
    await db.${close}()`
    )
    expect(output).toBe("rolled back\ncommitted,first\n")
    expect(await listTables(url)).toEqual(["sales", ...before])
  }
)

it("TypeORM's `dropSchema` drops `sluice_once`, but not the journal", async () => {
  const url = await createDatabase()
  const before = await listTables(url)
  await runProgram(url, `${connectTypeOrm("dropSchema")}; await db.destroy()`)
  expect(await listTables(url)).toEqual(before.filter((name) => name !== "sluice_once"))
})

it("the manual's journal reconnects with the new password after a rotation", async () => {
  const url = await createDatabase()
  const rules = (await query(url, "select current_setting('hba_file') as name"))[0]!.name
  writeFileSync(rules, `host all rotating all scram-sha-256\n${readFileSync(rules)}`)
  await query(url, "create role rotating login superuser password 'first'")
  await query(url, "select pg_reload_conf()")
  const output = await runProgram(
    url,
    `import pg from "pg"
    import { makeJournal } from "./journal.ts"
    const urlWith = (password) => Object.assign(new URL(url), { username: "rotating", password }).href
    let token = "first"
    const workflow = Order.implement({ Pack: ({ to }) => to.Shipped() })
    await using orders = await open(workflow, { ...options, journal: makeJournal(urlWith(""), async () => token) })
    const admin = new pg.Pool({ connectionString: url })
    await admin.query("alter role rotating password 'second'")
    token = "second"
    await admin.query("select pg_terminate_backend(pid, 60000) from pg_stat_activity where usename = 'rotating'")
    await admin.end()
    await new pg.Client(urlWith("first")).connect().catch(({ code }) => console.log(code))
    console.log((await orders.wait(await orders.start({ item: "lamp" })))._tag)`
  )
  const invalidPassword = "28P01"
  expect(output).toBe(`${invalidPassword}\nShipped\n`)
})
