/** Rejects a function that computes an invalid limit, or misuses its context. */
import { Effect } from "effect"
import { Join, type Workflow } from "sluice"
import { Shop } from "../right/shop.ts"

const branches = { one: () => Effect.succeed(1), two: () => Effect.fail("two") }
const Pack = Shop.split("Pack", branches)
const cancel = ({ to }: Workflow.Context<typeof Shop, "Pack">) => to.Cancelled()

export const text = Pack.join(
  // expect: '"2"', 'number'
  Join.atLeast(() => "2"),
  cancel
)
export const typo = Pack.join(
  // expect: "'size'"
  Join.atLeast(({ payload }) => payload.size),
  cancel
)
export const early = Pack.join(
  // expect: "'results'", 'BranchContext'
  Join.atLeast(({ results }) => results),
  cancel
)
export const nothing = Pack.join(
  // expect: 'void', 'number'
  Join.atLeast(() => {}),
  cancel
)
export const misspelt = Pack.join(
  // expect: 'failure', 'Amount'
  Join.allSettled({ failures: () => ({ failure: 1 }) }),
  cancel
)
export const noTime = Pack.join(
  // expect: 'boolean', 'DateTime'
  Join.allSettled({ within: () => true }),
  cancel
)
export const later = Pack.join(Join.allSettled, cancel).timeout(({ to }) => to.Cancelled()) // expect: "'to'", 'BranchContext'
export const date = Pack.join(Join.allSettled, cancel).timeout(() => new Date())
export const all = Shop.split("Pack", branches, { concurrency: () => "all" }) // expect: '"all"', 'Concurrency'

// A join rule that is created outside `.join` cannot infer its state's payload.
export const apart = Join.atLeast(({ payload }) => payload.length) // expect: 'context: unknown'
