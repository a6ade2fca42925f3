import { Schema } from "effect"
import { deepCopy } from "../base/deepCopy.ts"
import type { PayloadSchema } from "../types/Place.ts"

/**
 * Copies a value that is passed into an in-memory run, so that runs never share mutable objects. A value without a
 * schema could be anything, such as a connection, so it is passed by reference.
 */
export const copyInput = (schema: PayloadSchema | undefined, value: unknown): unknown =>
  typeof value === "object" && Schema.isSchema(schema) ? deepCopy(value) : value
