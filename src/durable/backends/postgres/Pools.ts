/** The pool for the statements of one or more journals. After a failover, each of them leaves it for the next one. */
import type { PgClient } from "@effect/sql-pg/PgClient"
import * as PgPool from "@effect/sql-pg/PgPool"
import { Effect, type Scope, Semaphore } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import { largestRow } from "./largeRows.ts"
import { sharing } from "./sharing.ts"

export const defaultPoolSize = 4

export class Pools {
  /** Client of the program, whose settings the pools have. All its own connections may belong to transactions that wait for a journal. */
  readonly program: PgClient
  /** Permits for statements that wait for the end of a transaction. They leave half of the connections to other operations. */
  readonly waiting: Semaphore.Semaphore
  private readonly size: number
  private readonly shared = sharing<PgPool.PgPool, SqlError>()
  private generation = 0

  constructor(program: PgClient, size: number = defaultPoolSize) {
    this.program = program
    this.size = size
    this.waiting = Semaphore.makeUnsafe(Math.floor(size / 2))
  }

  /** The present pool. After `retire`, no further caller gets it. */
  get present(): Effect.Effect<{ readonly pool: PgPool.PgPool; readonly retire: () => void }, SqlError, Scope.Scope> {
    return Effect.suspend(() => {
      const { generation, program, size } = this
      const making = PgPool.make({
        ...program.config,
        minConnections: 0,
        maxConnections: size,
        multiplex: false,
        maxMessageSize: largestRow
      })
      const retire = () => {
        this.generation = Math.max(this.generation, generation + 1)
      }
      return Effect.map(this.shared(generation, making), (pool) => ({ pool, retire }))
    })
  }
}
