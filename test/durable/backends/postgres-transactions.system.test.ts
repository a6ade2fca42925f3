/**
 * Tests starting, signalling and cancelling runs inside transactions of third-party PostgreSQL drivers. Drivers that
 * must be installed first, and the pooler, are only used in the long test suite.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { createRequire } from "node:module"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { PgClient } from "@effect/sql-pg"
import { afterAll, beforeAll, describe, expect, it } from "@effect/vitest"
import { drizzle } from "drizzle-orm/node-postgres"
import { Effect, type Layer, Redacted, Schema } from "effect"
import pg from "pg"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as PostgresJournal from "sluice/durable/postgres"
import { open, type Runs } from "sluice/promise"
import type { DriverTransaction } from "sluice/types"
import { execute } from "../../support/children.ts"
import { everything } from "../../support/endpoints.ts"
import { isLong, long } from "../../support/long.ts"
import { talk } from "../client/talk.ts"
import { testForeignTransactions } from "../journal/foreignTransactions.ts"
import { startPooler } from "../pooler.ts"
import { newSchema, serverOfTests } from "../postgres.ts"
import { program, query } from "./shop.ts"

class Sale extends Workflow.durable("Sale", { timeout: Infinity })
  .signal("Pay", Schema.String)
  .signal("Nudge", Schema.Void, { early: "drop" })
  .signal("Ask", Schema.Void, { reply: Schema.String })
  .state("Open", Schema.String, ["Await"])
  .state("Await", Schema.String, ["Sold"])
  .exit("Sold", Schema.String)
  .start("Open") {}

/** Inputs of the runs that have begun. */
const begun: Array<string> = []

const sale = Sale.implement({
  Open: ({ payload, to }) =>
    Effect.as(
      Effect.sync(() => begun.push(payload)),
      to.Await(payload)
    ),
  Await: Sale.wait("Await", {
    Pay: ({ payload, signal, to }) => to.Sold(`${payload} for ${signal}`),
    Nudge: ({ stay }) => stay(),
    Ask: ({ stay }) => stay("open")
  })
})

const pay = { signal: "Pay", payload: "5 €" } as const
const nudge = { signal: "Nudge", payload: undefined } as const

type Work = (transaction: DriverTransaction, sql: (text: string) => PromiseLike<unknown>) => Promise<unknown>

interface Driver {
  /** The driver's pool, which a user might pass by mistake instead of a transaction. */
  readonly pool: DriverTransaction
  /** Calls `work` in a transaction, and commits unless it rejects. */
  readonly transact: (work: Work) => Promise<unknown>
  readonly end: () => Promise<unknown>
}

const nodePostgres = (connectionString: string, config: pg.PoolConfig = {}): Driver => {
  const pool = new pg.Pool({ connectionString, ...config })
  const transact = async (work: Work) => {
    const client = await pool.connect()
    try {
      await client.query("begin")
      await work(client, (text) => client.query(text))
      await client.query("commit")
    } catch (error) {
      await client.query("rollback")
      throw error
    } finally {
      client.release()
    }
  }
  return { pool, transact, end: () => pool.end() }
}

const withParser = (parse: (text: string) => unknown) => (url: string) =>
  nodePostgres(url, { types: { getTypeParser: () => parse } })

const withDrizzle = (url: string, connect: typeof drizzle = drizzle): Driver => {
  const db = connect(url)
  return {
    pool: db,
    transact: (work) => db.transaction((tx) => work(tx, (text) => tx.execute(text))),
    end: () => db.$client.end()
  }
}

let prismaFolder: string | undefined
afterAll(() => prismaFolder && rmSync(prismaFolder, { recursive: true }))

const installPrisma = async (): Promise<string> => {
  const cwd = mkdtempSync(join(tmpdir(), "sluice-prisma-"))
  const schema =
    'generator client {\n provider = "prisma-client-js"\n output = "./client"\n}\ndatasource db {\n provider = "postgresql"\n}\nmodel Query {\n id String @id\n}\n'
  writeFileSync(join(cwd, "schema.prisma"), schema)
  writeFileSync(join(cwd, "package.json"), "{}")
  const packages = ["prisma@7", "@prisma/client@7", "@prisma/adapter-pg@7"]
  await execute("npm", ["install", "--no-audit", "--no-fund", "--ignore-scripts", ...packages], { cwd })
  // Without these variables, Prisma sends telemetry and downloads an engine that only its migrations need.
  const env = { ...process.env, CHECKPOINT_DISABLE: "1", PRISMA_SCHEMA_ENGINE_BINARY: process.execPath }
  await execute(process.execPath, ["node_modules/prisma/build/index.js", "generate"], { cwd, env })
  return cwd
}

const withPrisma = async (connectionString: string): Promise<Driver> => {
  prismaFolder ??= await installPrisma()
  const load = createRequire(join(prismaFolder, "package.json"))
  const adapter = new (load("@prisma/adapter-pg").PrismaPg)({ connectionString })
  const prisma = new (load("./client").PrismaClient)({ adapter })
  type Tx = DriverTransaction & { $executeRawUnsafe(text: string): Promise<unknown> }
  return {
    pool: prisma,
    transact: (work) =>
      prisma.$transaction((tx: Tx) => work(tx, (text) => tx.$executeRawUnsafe(text)), {
        maxWait: 60_000,
        timeout: 60_000
      }),
    end: () => prisma.$disconnect()
  }
}

let driversFolder: string | undefined
afterAll(() => driversFolder && rmSync(driversFolder, { recursive: true }))

const installDrivers = async (): Promise<string> => {
  const cwd = mkdtempSync(join(tmpdir(), "sluice-drivers-"))
  writeFileSync(join(cwd, "package.json"), "{}")
  writeFileSync(join(cwd, "import.cjs"), "module.exports = (name) => import(name)")
  const packages =
    "drizzle-orm@1.0.0-rc.6 drizzle-0@npm:drizzle-orm@0.45 pg@8 postgres@4 postgres-3@npm:postgres@3 kysely@0.29"
  const flags = ["--no-audit", "--no-fund", "--ignore-scripts", "--legacy-peer-deps"]
  await execute("npm", ["install", ...flags, ...packages.split(" ")], { cwd })
  return cwd
}

const installed = async (name: string) => {
  driversFolder ??= await installDrivers()
  const loaded = await createRequire(import.meta.url)(join(driversFolder, "import.cjs"))(name)
  return loaded.default ?? loaded
}

const drizzleOf = (name: string) => async (url: string) => withDrizzle(url, (await installed(name)).drizzle)

const postgresJs =
  (name: string) =>
  async (url: string): Promise<Driver> => {
    const postgres = await installed(name)
    const sql = postgres(url, { transform: postgres.pascal, fetch_types: false, prepare: false })
    type Tx = { unsafe(text: string): Promise<unknown> }
    return {
      pool: sql,
      transact: (work) => sql.begin((tx: Tx) => work(tx, (text) => tx.unsafe(text))),
      end: () => sql.end()
    }
  }

const withKysely = async (connectionString: string): Promise<Driver> => {
  const { CamelCasePlugin, CompiledQuery, Kysely, ParseJSONResultsPlugin, PostgresDialect } = await installed("kysely")
  const dialect = new PostgresDialect({ pool: new pg.Pool({ connectionString }) })
  const db = new Kysely({ dialect, plugins: [new CamelCasePlugin(), new ParseJSONResultsPlugin()] })
  const adapt = (trx: typeof db) => ({
    query: (text: string, values: Array<unknown> = []) => trx.executeQuery(CompiledQuery.raw(text, values))
  })
  return {
    pool: adapt(db),
    transact: (work) => db.transaction().execute((trx: typeof db) => work(adapt(trx), adapt(trx).query)),
    end: () => db.destroy()
  }
}

const server = serverOfTests()
const drivers = {
  "node-postgres": nodePostgres,
  "node-postgres with own parsers": withParser((text) => text.toUpperCase()),
  Drizzle: withDrizzle,
  ...(isLong && {
    Prisma: withPrisma,
    "Drizzle on postgres.js": drizzleOf("drizzle-0/postgres-js"),
    "Drizzle 1": drizzleOf("drizzle-orm/node-postgres"),
    "Drizzle 1 on postgres.js": drizzleOf("drizzle-orm/postgres-js"),
    "postgres.js 3 with transforms": postgresJs("postgres-3"),
    "postgres.js 4 with transforms": postgresJs("postgres"),
    "Kysely with plugins": withKysely
  })
}
const setups = Object.entries(drivers).flatMap(([name, connect]) =>
  (isLong ? ["directly", "behind a pooler"] : ["directly"]).map((way) => ({ name, connect, way }))
)

const rollback = new Error("rollback")
const codec = {
  encode: (text: string) => Buffer.from(text).toString("hex"),
  decode: (text: string) => Buffer.from(text, "hex").toString()
}

describe.each(setups)(
  "using Sluice in an application transaction (database driver: $name, connected $way)",
  ({ connect, way }) => {
    const schema = newSchema()
    let pooler: Awaited<ReturnType<typeof startPooler>> | undefined
    let runs: Runs<typeof Sale>
    let front: Runs<typeof Sale>
    let driver: Driver
    beforeAll(async () => {
      if (way !== "directly") pooler = await startPooler(server().url)
      const { url } = pooler ?? server()
      driver = await connect(url)
      runs = await open(sale, { journal: PostgresJournal.layer({ url, schema, codec }) })
      // A separate codec object makes this a separate journal instance, as if it were in another process.
      front = await open.client(Sale, { journal: PostgresJournal.layer({ url, schema, codec: { ...codec } }) })
      begun.length = 0
    })
    afterAll(async () => {
      await Promise.all([runs.close(), front.close(), driver.end()])
      await pooler?.end()
    })

    it("a signal with the `start` option creates a run only if the transaction commits", async () => {
      await using talks = await open(talk, {
        journal: PostgresJournal.layer({ url: (pooler ?? server()).url, schema, codec })
      })
      const say = (payload: number) =>
        driver.transact(async (transaction) => {
          await talks.with({ transaction }).signal("t", { signal: "Say", payload, start: { input: "" } })
          if (payload === 0) throw rollback
        })
      for (const payload of [1, 2]) {
        await expect(say(0)).rejects.toBe(rollback)
        await say(payload)
        expect(await talks.wait("t")).toEqual({ _tag: "Heard", payload })
      }
      expect(await talks.counts()).toEqual({ done: 2 })
    })

    /** Completes another run, which shows that the worker has had a chance to claim every due run. */
    const catchUp = async () => {
      const id = await front.start("other")
      await front.signal(id, pay)
      await front.wait(id)
    }
    const isMissing = (id: string) => expect(runs.get(id)).rejects.toMatchObject({ _tag: "RunNotFound" })

    it("a new run does not begin until the transaction commits", async () => {
      // The driver must not parse this id as a date.
      const id = "2030-01-01T00:00:00.000Z"
      await driver.transact(async (transaction) => {
        const within = runs.with({ transaction, operator: "Ada" })
        await within.start("lamp", { id })
        await within.signal(id, pay)
        await catchUp()
        await isMissing(id)
        expect(begun).not.toContain("lamp")
      })
      expect(await runs.wait(id)).toEqual({ _tag: "Sold", payload: "lamp for 5 €" })
      expect((await runs.actions(id)).map(({ action, by }) => `${action} ${by}`)).toEqual(["start Ada", "signal Ada"])
    })

    // The transaction also sees its own writes.
    it("a transaction stays usable after a call fails with `RunIdInUse` or `RunNotFound`", async () => {
      await driver.transact(async (transaction) => {
        const within = front.with({ transaction })
        await within.start("desk", { id: "own" })
        await within.start("desk", { id: "own" })
        await expect(within.start("sofa", { id: "own" })).rejects.toMatchObject({ _tag: "RunIdInUse" })
        await expect(within.cancel("none")).rejects.toMatchObject({ _tag: "RunNotFound" })
        await within.signal("own", nudge)
        await within.cancel("own")
      })
      await expect(runs.wait("own")).rejects.toThrow("was cancelled")
    })

    it("a rolled-back transaction does not start, signal or cancel a run", async () => {
      const id = await runs.start("shelf")
      const rolledBack = driver.transact(async (transaction) => {
        const within = runs.with({ transaction })
        await Promise.all([within.start("chair", { id: "gone" }), within.signal(id, { ...pay, payload: "1 €" })])
        await within.cancel(id)
        await catchUp()
        throw rollback
      })
      await expect(rolledBack).rejects.toBe(rollback)
      await runs.signal(id, pay)
      expect((await runs.wait(id)).payload).toBe("shelf for 5 €")
      await isMissing("gone")
      expect(begun).not.toContain("chair")
    })

    it("starting a run fails in a `REPEATABLE READ` transaction if another connection has just used the same id", async () => {
      const conflicting = driver.transact(async (transaction, sql) => {
        await sql("set transaction isolation level repeatable read")
        const within = runs.with({ transaction })
        await within.signal(await within.start("rug"), nudge)
        await front.start("vase", { id: "twice" })
        await within.start("vase", { id: "twice" })
      })
      await expect(conflicting).rejects.toMatchObject({
        _tag: "JournalUnavailable",
        reason: expect.stringContaining("could not serialize")
      })
    })

    it("passing the connection pool instead of a transaction is rejected, and writes nothing", async () => {
      const id = await runs.start("bed")
      const pooled = runs.with({ transaction: driver.pool })
      const named = runs.with({ transaction: driver.pool, operator: "Ada" })
      await expect(pooled.start("mat", { id: "pooled" })).rejects.toThrow("`transaction` is a pool")
      await expect(pooled.signal(id, nudge)).rejects.toThrow("`transaction` is a pool")
      await expect(named.signal(id, { ...pay, payload: "1 €" })).rejects.toThrow("`transaction` is a pool")
      await expect(pooled.cancel(id)).rejects.toThrow("`transaction` is a pool")
      await isMissing("pooled")
      await runs.signal(id, pay)
      expect((await runs.wait(id)).payload).toBe("bed for 5 €")
    })

    it("passing a transaction that is aborted or has already ended is rejected", async () => {
      let kept: DriverTransaction | undefined
      const aborted = driver.transact(async (transaction, sql) => {
        kept = transaction
        await expect(sql("select 1 / 0")).rejects.toThrow()
        await runs.with({ transaction }).start("cup")
      })
      await expect(aborted).rejects.toThrow("`transaction` is aborted")
      await expect(runs.with({ transaction: kept }).start("cup", { id: "late" })).rejects.toThrow(
        /has ended|rolled back/
      )
      await isMissing("late")
    })
  }
)

describe("the `transaction` option", () => {
  const schema = newSchema()
  let runs: Runs<typeof Sale>
  let driver: Driver
  beforeAll(async () => {
    driver = nodePostgres(server().url)
    runs = await open(sale, { journal: PostgresJournal.layer({ url: server().url, schema }) })
  })
  afterAll(() => Promise.all([runs.close(), driver.end()]))

  it("`Durable.start`, `Durable.signal` and `Durable.cancel` accept a transaction from a database driver", async () => {
    await driver.transact((transaction) =>
      Effect.gen(function* () {
        yield* Durable.start(Sale, "lamp", { id: "sold", transaction })
        yield* Durable.signal(Sale, "sold", { ...pay, transaction })
        yield* Durable.cancel(Sale, yield* Durable.start(Sale, "desk", { id: "void", transaction }), { transaction })
        expect(yield* Durable.list(Sale)).toEqual([])
      }).pipe(Effect.provide(runs.layer), Effect.runPromise)
    )
    expect((await runs.wait("sold")).payload).toBe("lamp for 5 €")
    await expect(runs.wait("void")).rejects.toThrow("was cancelled")
  })

  it("if the transaction ends in the middle of a `start`, the call fails and no run is created", async () => {
    await driver.transact(async (client, sql) => {
      const late = async (text: string, values: Array<unknown>) => {
        if (text.includes("sluice_create")) await sql("rollback; begin")
        // This driver passes a client of node-postgres.
        return (client as pg.PoolClient).query(text, values)
      }
      await expect(runs.with({ transaction: { query: late } }).start("cup", { id: "late" })).rejects.toThrow(
        "has ended"
      )
    })
    await expect(runs.get("late")).rejects.toMatchObject({ _tag: "RunNotFound" })
  })

  it("the option is rejected by operations that cannot use a transaction, such as `wait`", () =>
    driver.transact(async (transaction) => {
      const within = runs.with({ transaction })
      const id = await within.start("lamp")
      await expect(within.signal(id, { signal: "Ask", payload: undefined })).rejects.toThrow(
        "cannot wait for the reply to 'Ask'"
      )
      // @ts-expect-error
      await expect(within.wait(id)).rejects.toThrow("`transaction` is not for `wait`")
      // @ts-expect-error
      await expect(within.retry(id)).rejects.toThrow("`transaction` is not for `retry`")
      // @ts-expect-error
      await expect(Array.fromAsync(within.follow(id))).rejects.toThrow("`transaction` is not for `follow`")
      // @ts-expect-error
      expect(() => within.handler({ ...everything, api: "/sales" })).toThrow("`transaction` is not for `handler`")
      const options = { id, transaction }
      const others: ReadonlyArray<Effect.Effect<unknown, unknown, Layer.Success<typeof runs.layer>>> = [
        Sale.run("lamp", options),
        Effect.scoped(Sale.fork("lamp", options)),
        Sale.signal(id, "Pay", "1 €", options)
      ]
      for (const other of others)
        await expect(Effect.runPromise(Effect.provide(other, runs.layer))).rejects.toThrow("`transaction` is not for")
    }))

  it("a transaction in a different database from the journal is rejected, even if that database has Sluice's tables", async () => {
    await Effect.runPromise(query(server().url, "create database other"))
    const url = server().url.replace(/postgres$/, "other")
    const other = nodePostgres(url)
    const start = () => other.transact((transaction) => runs.with({ transaction }).start("lamp"))
    await expect(start()).rejects.toThrow("is in a database without the tables of the journal")
    await using there = await open.client(Sale, { journal: PostgresJournal.layer({ url, schema }) })
    await expect(start()).rejects.toThrow("is in another database than the journal")
    expect(await there.list()).toEqual([])
    await other.end()
  })

  it("a transaction is rejected if the driver's type parsers corrupt `text` values", async () => {
    const cutting = withParser((text) => text.slice(0, 9))(server().url)
    await cutting.transact((transaction) =>
      expect(runs.with({ transaction }).start("lamp", { id: "cut" })).rejects.toThrow(
        "changes the values of the type `text`"
      )
    )
    await cutting.end()
    await expect(runs.get("cut")).rejects.toMatchObject({ _tag: "RunNotFound" })
  })

  it("`start` rejects the option unless the journal uses PostgreSQL and the value is a database driver's transaction", async () => {
    await using inMemory = await open.client(Sale, { journal: MemoryJournal.layer })
    await expect(inMemory.with({ transaction: driver.pool }).start("lamp")).rejects.toThrow(
      "needs a journal in PostgreSQL"
    )
    expect(await inMemory.list()).toEqual([])
    for (const transaction of [null, {}, Promise.resolve(driver.pool)]) {
      // @ts-expect-error
      await expect(runs.with({ transaction }).start("lamp")).rejects.toThrow("is not a client of node-postgres")
    }
  })

  it.live("a `PgClient` transaction sees the runs that it has started but not yet committed", () =>
    Effect.gen(function* () {
      const front = yield* program(Durable.client(Sale), server().url, { schema })
      const work = Effect.gen(function* () {
        yield* Durable.start(Sale, "desk", { id: "own" })
        yield* Durable.signal(Sale, "own", nudge)
        return yield* Effect.flip(Durable.start(Sale, "sofa", { id: "own" }))
      })
      const error = yield* front.run(Effect.flatMap(PgClient.PgClient, (sql) => sql.withTransaction(work)))
      expect(error._tag).toBe("RunIdInUse")
    })
  )

  describe("a journal with a `url` of its own", () =>
    testForeignTransactions(
      Effect.sync(() => ({
        journal: PostgresJournal.layer({ url: server().url, schema: newSchema() }),
        client: PgClient.layer({ url: Redacted.make(server().url) })
      }))
    ))
})

long.it(
  "the transaction types of postgres.js, Drizzle 1 and Kysely are assignable to `DriverTransaction`",
  async () => {
    driversFolder ??= await installDrivers()
    const root = join(import.meta.dirname, "../../..")
    const code = `import { drizzle as onPg } from "drizzle-orm/node-postgres"
    import { drizzle as onPostgres } from "drizzle-orm/postgres-js"
    import { CompiledQuery, type Transaction } from "kysely"
    import postgres from "postgres"
    import postgres3 from "postgres-3"
    import type { DriverTransaction } from ${JSON.stringify(join(root, "src/durable/journal/DriverTransaction.ts"))}
    declare const use: (transaction: DriverTransaction) => Promise<void>
    declare const trx: Transaction<{}>
    postgres("").begin(use)
    postgres3("").begin(use)
    onPg("").transaction(use)
    onPostgres("").transaction(use)
    use({ query: (text, values) => trx.executeQuery(CompiledQuery.raw(text, values)) })`
    const file = join(driversFolder, "use.mts")
    writeFileSync(file, code)
    const flags = "--ignoreConfig --noEmit --strict --skipLibCheck --module nodenext --types node".split(" ")
    expect(await execute(process.execPath, ["node_modules/typescript/bin/tsc", ...flags, file], { cwd: root })).toBe("")
  }
)

it("an invalid `url` throws immediately, and a URL for a missing database fails with `JournalUnavailable`", async () => {
  for (const url of ["", undefined, "localhost/shop"])
    expect(() => PostgresJournal.layer({ url })).toThrow(/`url` is (empty|not a URL of PostgreSQL)/)
  const journal = PostgresJournal.layer({ url: server().url.replace(/postgres$/, "missing") })
  await expect(open.client(Sale, { journal })).rejects.toMatchObject({ _tag: "JournalUnavailable" })
})
