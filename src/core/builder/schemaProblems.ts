/**
 * Checks an argument that must be a schema. In JavaScript, `.exit("Failed", { rollback: true })` would otherwise take its
 * options for a schema, and undo nothing.
 */
import { Predicate, Schema } from "effect"

const isAnySchema = (value: unknown): boolean => Schema.isSchema(value) || Predicate.hasProperty(value, "~standard")

/** `subject` names the argument. `Workflow.type` passes, because validation says where that is not allowed. */
export const schemaProblems = (subject: string, value: unknown, advice?: string): ReadonlyArray<string> =>
  isAnySchema(value) || Predicate.isTagged(value, "InMemory")
    ? []
    : [`${subject} must be a schema, such as \`Schema.String\` or \`z.string()\`${advice ? `: ${advice}` : ""}`]
