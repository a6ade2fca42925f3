/** A wrong option beside `url`. The error is about that option. */
import * as PostgresJournal from "sluice/durable/postgres"

export const journal = PostgresJournal.layer({
  url: "postgres://db.example.com/shop",
  maxConnections: "8" // expect: "not assignable to type 'number'"
})
