import { Predicate } from "effect"
import { inertMembers } from "../../src/durable/journal/inertMembers.ts"

const inert: ReadonlySet<unknown> = new Set(Object.values(inertMembers))

/** Whether a member of a journal reaches its storage, and so can be delayed or fail. */
export const isQuery = (member: unknown): boolean => Predicate.isObjectKeyword(member) && !inert.has(member)
