/**
 * Tests that `SqliteJournal.sqlClient` drops nothing silently: each value either ends up in the right column or is
 * rejected, and so is a second statement.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Stream } from "effect"
import { SqlClient } from "effect/sql"
import * as SqliteJournal from "sluice/durable/sqlite"
import { newFile } from "../files.ts"

/** Runs `program` with a client for a new file that has a three-column table. */
const withTable = <A, E>(program: (sql: SqlClient.SqlClient) => Effect.Effect<A, E>) =>
  Effect.gen(function* () {
    const filename = yield* newFile
    const inTable = Effect.flatMap(SqlClient.SqlClient, (sql) =>
      Effect.andThen(sql`create table orders (a, b, c)`, program(sql))
    )
    return yield* Effect.provide(inTable, SqliteJournal.sqlClient({ filename }))
  })

/**
 * Inserts `value` into each of the three columns in turn, with strings in the other two, and returns what was stored
 * each time.
 */
const columns = (sql: SqlClient.SqlClient, value: unknown) =>
  Effect.forEach([0, 1, 2], (place) =>
    Effect.gen(function* () {
      yield* sql`delete from orders`
      yield* sql.unsafe(
        "insert into orders values (?, ?, ?)",
        [0, 1, 2].map((n) => (n === place ? value : `${n}`))
      )
      const [row] = yield* sql`select * from orders`.values
      expect(row!.filter((_, n) => n !== place)).toEqual(["0", "1", "2"].filter((_, n) => n !== place))
      return row![place]
    })
  )

it.effect("dates, booleans, nulls, bigints and bytes are stored in the right column, at any parameter position", () =>
  withTable((sql) =>
    Effect.gen(function* () {
      const values: ReadonlyArray<readonly [given: unknown, written: unknown]> = [
        [new Date(0), "1970-01-01T00:00:00.000Z"],
        [true, 1],
        [false, 0],
        [undefined, null],
        [null, null],
        [7n, 7],
        [Uint8Array.of(1, 2), Uint8Array.of(1, 2)],
        [Buffer.from("a"), Uint8Array.of(97)],
        [Float32Array.of(1), Uint8Array.of(0, 0, 128, 63)]
      ]
      for (const [given, written] of values) expect(yield* columns(sql, given)).toEqual([written, written, written])
    })
  )
)

it.effect("the error for an unsupported SQL parameter gives its position and type, but not its value", () =>
  withTable((sql) =>
    Effect.gen(function* () {
      const values: ReadonlyArray<readonly [given: unknown, type: string]> = [
        [{ secret: 1 }, "Object"],
        [{}, "Object"],
        [Object.create(null), "object"],
        [["secret"], "Array"],
        [new Map(), "Map"],
        [new Date(Number.NaN), "invalid Date"],
        [new ArrayBuffer(1), "ArrayBuffer"],
        [() => "secret", "Function"],
        [Symbol("secret"), "Symbol"]
      ]
      for (const [value, type] of values) {
        for (const list of [
          [value, "lamp", "x"],
          ["lamp", value, "x"]
        ]) {
          const { message } = yield* Effect.flip(sql.unsafe("insert into orders values (?, ?, ?)", list))
          const place = list.indexOf(value) + 1
          expect(message).toBe(
            `Value ${place} of the statement is of type ${type}: SQLite stores text, numbers, bytes and null`
          )
        }
      }
      expect(yield* sql`select * from orders`).toEqual([])
    })
  )
)

it.effect("an integer too large for a JavaScript number is read back exactly when `SafeIntegers` is on", () =>
  withTable((sql) =>
    Effect.gen(function* () {
      yield* sql`insert into orders (a) values (${2n ** 60n})`
      const rows = yield* Effect.provideService(sql`select a from orders`, SqlClient.SafeIntegers, true)
      expect(rows).toEqual([{ a: 2n ** 60n }])
    })
  )
)

it.effect("a statement can mix named and positional parameters", () =>
  withTable((sql) =>
    Effect.gen(function* () {
      yield* sql.unsafe("insert into orders values (:at, $item, ?)", [{ at: new Date(0), item: "lamp" }, true])
      expect(yield* sql`select * from orders`).toEqual([{ a: "1970-01-01T00:00:00.000Z", b: "lamp", c: 1 }])
    })
  )
)

it.effect("a text with several statements fails, however it is executed, and executes none", () =>
  withTable((sql) =>
    Effect.gen(function* () {
      const insert = "insert into orders values ('größer', 2, 3)"
      for (const separator of [";", ";;\n", "; -- a comment\n", "; /* a */", "; /* -- */", "; -- /*\n"]) {
        const statement = sql.unsafe(`${insert}${separator}${insert}`)
        const { raw, stream, unprepared, values } = statement
        const ways: ReadonlyArray<Effect.Effect<unknown, Error>> = [
          statement,
          raw,
          unprepared,
          values,
          Stream.runDrain(stream)
        ]
        for (const way of ways) expect((yield* Effect.flip(way)).message).toContain("several statements")
      }
      expect(yield* sql`select * from orders`).toEqual([])
    })
  )
)

it.effect("one statement may contain semicolons, and may be followed by semicolons and comments", () =>
  withTable((sql) =>
    Effect.gen(function* () {
      yield* sql`create trigger noted after insert on orders begin update orders set c = '✓; ✓'; select 1; end;`
      const endings = ["", ";", " ; ;\n", "; -- the end; really", "; /* a;\n b */ ;", "; /* not closed"]
      for (const ending of endings)
        yield* sql.unsafe(`/* first; */ insert into orders values ('größer;', 2, 3)${ending}`)
      expect(yield* sql`select count(*) from orders where c = '✓; ✓'`.values).toEqual([[endings.length]])
    })
  )
)
