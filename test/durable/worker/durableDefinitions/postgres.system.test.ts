import { PgClient } from "@effect/sql-pg"
import { Effect, Layer, Redacted } from "effect"
import { Journal } from "sluice/durable"
import { describe } from "vitest"
import { newSchema, openIn, openWith, serverOfTests } from "../../postgres.ts"
import { durableIn, onceUnderGraceIn } from "./inJournal.ts"

const server = serverOfTests()

describe("`Workflow.durable` with PostgreSQL", () => {
  durableIn(() => {
    const schema = newSchema()
    return Layer.effect(Journal, openIn(server().url, { schema }))
  })
  onceUnderGraceIn(() =>
    Layer.provideMerge(
      Layer.effect(
        Journal,
        Effect.flatMap(PgClient.PgClient, (client) => openWith(client, { schema: newSchema() }))
      ),
      PgClient.layer({ url: Redacted.make(server().url) })
    )
  )
})
