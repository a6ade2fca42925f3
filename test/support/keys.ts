/** Idempotency keys and ids of called runs, without the characters that no test can know. */
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import type { AnyDefinition } from "../../src/core/types/Table.ts"

/** A key without the characters that tell its run from others of the same id. */
export const short = (key: string): string => key.replace(/\/[0-9a-z]{8}(?=\/|$)/, "")

/** The called run of a workflow whose id is such a key. */
export const called = <D extends AnyDefinition>(definition: Parameters<typeof Durable.list<D>>[0], key: string) =>
  Effect.map(Durable.list(definition), (runs) => runs.find(({ id }) => short(id) === key)!)
