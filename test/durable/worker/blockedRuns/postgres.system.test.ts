import { Layer } from "effect"
import { Journal } from "sluice/durable"
import { describe } from "vitest"
import { newSchema, openIn, serverOfTests } from "../../postgres.ts"
import { blocksIn } from "./inJournal.ts"

const server = serverOfTests()

describe("runs that block on failure, with PostgreSQL", () =>
  blocksIn(() => Layer.effect(Journal, openIn(server().url, { schema: newSchema() }))))
