/**
 * "Final work" is the work of a `final` state that waits for nothing outside the run. Suppose one such state refunds a
 * buyer, and the next debits the seller. Neither can be undone, so a durable run must not end between them.
 */
import { branchSpecs } from "./branchSpecs.ts"
import type { GraphPlace } from "./Graph.ts"
import type { Work } from "./HandlerSpec.ts"

/** A `forEach` over a Stream waits too, but that is only known once its `items` function has returned. */
export const hasFinalWork = ({ final }: GraphPlace, work: Work | undefined): boolean =>
  final === true &&
  (work?._tag === "task" || work?._tag === "split" || work?._tag === "forEach") &&
  branchSpecs(work).every(({ each }) => typeof each === "function")
