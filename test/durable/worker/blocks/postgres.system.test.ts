import { Layer } from "effect"
import { Journal } from "sluice/durable"
import { describe } from "vitest"
import { newSchema, openIn, serverOfTests } from "../../postgres.ts"
import { blocksIn } from "./inJournal.ts"

const server = serverOfTests()

describe("onFailure: block, in PostgreSQL", () =>
  blocksIn(() => Layer.effect(Journal, openIn(server().url, { schema: newSchema() }))))
