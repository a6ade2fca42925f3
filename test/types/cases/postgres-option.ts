/** Reports a wrong option next to `url` as an error in that option. */
import * as PostgresJournal from "sluice/durable/postgres"

export const journal = PostgresJournal.layer({
  url: "postgres://db.example.com/shop",
  maxConnections: "8" // expect: "not assignable to type 'number'"
})
