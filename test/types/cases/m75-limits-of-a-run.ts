/** Rejects a function that computes an invalid limit, or misuses its context. */
import { Effect } from "effect"
import { Join, type Workflow } from "sluice"
import { Shop } from "../right/shop.ts"

const branches = { one: () => Effect.succeed(1), two: () => Effect.fail("two") }
const Pack = Shop.split("Pack", branches)
const cancel = ({ to }: Workflow.Context<typeof Shop, "Pack">) => to.Cancelled()

export const text = Pack.join(
  // expect: 'string', 'number'
  Join.quorum(() => "2"),
  cancel
)
export const typo = Pack.join(
  // expect: "'size'"
  Join.quorum(({ payload }) => payload.size),
  cancel
)
export const early = Pack.join(
  // expect: "'results'", 'BranchContext'
  Join.partialResults(({ results }) => results),
  cancel
)
export const nothing = Pack.join(
  // expect: 'void', 'number'
  Join.percentage(() => {}),
  cancel
)
export const misspelt = Pack.join(
  // expect: 'failure', 'Tolerance'
  Join.tolerate(() => ({ failure: 1 })),
  cancel
)
export const noTime = Pack.join(
  // expect: 'boolean', 'DateTime'
  Join.partialTimeout(() => true),
  cancel
)
export const later = Pack.join(Join.settled, cancel).timeout(({ to }) => to.Cancelled()) // expect: "'to'", 'BranchContext'
export const date = Pack.join(Join.settled, cancel).timeout(() => new Date())
export const all = Shop.split("Pack", branches, { concurrency: () => "all" }) // expect: '"all"', 'Concurrency'

// A join rule that is created outside `.join` cannot infer its state's payload.
export const apart = Join.quorum(({ payload }) => payload.length) // expect: 'context: unknown'
