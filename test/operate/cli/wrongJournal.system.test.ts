/** A command that is pointed at the wrong place must fail, rather than create or change a journal that no service uses. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { newFile } from "../../durable/files.ts"
import { connect, serverOfTests } from "../../durable/postgres.ts"
import { runHere } from "./project.ts"

const server = serverOfTests()

const folder = join(import.meta.dirname, "../../durable/formats")

const cli = (...args: ReadonlyArray<string>) => Effect.promise(() => runHere(folder, ["runs", ...args]))

const start = (...flags: ReadonlyArray<string>) =>
  cli("start", "orders.ts", "--export", "Ship", "--input", '"lamp"', "--id", "s", ...flags)

const failure = (text: string) => ({ code: 1, stdout: "", stderr: expect.stringContaining(text) })

it.live("`runs start` and `runs move` create no tables in a file that has no journal", () =>
  Effect.gen(function* () {
    const file = yield* newFile
    writeFileSync(file, "")
    expect(yield* start("--db", file)).toEqual(failure("has no journal"))
    expect(yield* cli("move", "--db", file, "--url", server().url)).toEqual(failure("has no journal"))
    expect(readFileSync(file)).toHaveLength(0)
    yield* cli("upgrade", "--db", file)
    expect((yield* start("--db", file)).stdout).toBe("s\n")
  }).pipe(Effect.scoped)
)

it.live("a wrong schema is an error, and so is a `schema` parameter that names another journal", () =>
  Effect.gen(function* () {
    const sql = yield* connect(server().url)
    const url = (query: string) => ["--url", `${server().url}?${query}`]
    yield* sql`create schema billing`
    yield* sql`create schema sluice`
    expect(yield* start(...url("sluice_schema=billing"))).toEqual(failure("Schema 'billing' of"))
    expect(yield* start(...url("schema=billing"))).toEqual(failure("Schema 'sluice' of"))
    expect(yield* sql`select from pg_tables where tablename like 'sluice%'`).toHaveLength(0)

    expect((yield* cli("upgrade", ...url("schema=billing"))).stdout).toContain("Created the tables in schema 'sluice'")
    expect((yield* start(...url("schema=billing"))).stdout).toBe("s\n")

    yield* cli("upgrade", ...url("sluice_schema=billing"))
    for (const args of [["list"], ["cancel", "s"], ["upgrade"]])
      expect(yield* cli(...args, ...url("schema=billing"))).toEqual(failure("add `sluice_schema=billing`"))
    expect((yield* cli("list", ...url("schema=billing&sluice_schema=sluice"))).stdout).toContain("Ship")
    expect((yield* cli("list", ...url("schema=billing&sluice_schema=billing"))).stdout).toBe("")
  }).pipe(Effect.scoped)
)
