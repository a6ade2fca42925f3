import { Schema } from "effect"
import { copyOf } from "../base/deepCopy.ts"
import type { PayloadSchema } from "../types/Place.ts"

/**
 * Returns the value that a run in memory keeps of one from outside, so that no two runs share an object. A value without a schema may be
 * anything, such as a connection, and stays the same object.
 */
export const ownValue = (schema: PayloadSchema | undefined, value: unknown): unknown =>
  typeof value === "object" && Schema.isSchema(schema) ? copyOf(value) : value
