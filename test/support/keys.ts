/**
 * Idempotency keys and the ids of child runs contain a random segment. These helpers remove it, so that tests can
 * compare them.
 */
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import type { AnyDefinition } from "../../src/core/types/Table.ts"

/** Removes the random segment that distinguishes runs with the same id. */
export const short = (key: string): string => key.replace(/\/[0-9a-z]{8}(?=\/|$)/, "")

/** Finds the child run whose id, without its random segment, equals `key`. */
export const called = <D extends AnyDefinition>(definition: Parameters<typeof Durable.list<D>>[0], key: string) =>
  Effect.map(Durable.list(definition), (runs) => runs.find(({ id }) => short(id) === key)!)
