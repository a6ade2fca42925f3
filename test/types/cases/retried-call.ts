// A call has one child, so neither `.retry` nor `.undo` may cover it.
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { Handler } from "sluice/types"

class Seat extends Workflow.define("Seat")
  .failure(Schema.String)
  .state("Book", Schema.Void, ["Booked"])
  .exit("Booked")
  .start("Book") {}
class Trip extends Workflow.define("Trip").signal("Poke").state("Go", Schema.Void, ["Done"]).exit("Done").start("Go") {}

const call = Trip.task(
  "Go",
  Workflow.call(Seat, () => {}, { Booked: ({ to }) => to.Done() })
)
call.retry({ times: 1 }) // expect: "a call has only one child, so .retry cannot repeat state 'Go': put .retry on the child's states"
call
  .timeout(5)
  .catch(({ to }) => to.Done())
  .retry({ times: 1 }) // expect: ".retry cannot repeat state 'Go'"
call.undo(({ run }) => run.workKey) // expect: "a child undoes its own steps, so state 'Go' takes no .undo"

const split = Trip.split("Go", { seat: Workflow.call(Seat, () => {}), fee: () => Effect.fail(1) })
split.policy({ seat: (branch) => branch.timeout(5).retry({ times: 1 }) }) // expect: ".retry cannot repeat this branch"
split.undo({ seat: () => {} }) // expect: "branch 'seat' takes no .undo"
const joined = split
  .policy({ fee: (branch) => branch.retry({ times: 1 }) })
  .undo({ fee: () => {} })
  .join(Join.all, ({ to }) => to.Done())
joined.retry({ times: 1 }) // expect: ".retry cannot repeat the join of state 'Go'"

const items = Trip.forEach(
  "Go",
  () => [1],
  Workflow.call(Seat, () => {})
)
items.policy((item) => item.retry({ times: 1 })) // expect: ".retry cannot repeat this branch"
items.policy((item) => item.timeout(5)).undo(({ item }) => item) // expect: "state 'Go' takes no .undo"
items.join(Join.all, ({ to }) => to.Done()).retry({ times: 1 }) // expect: ".retry cannot repeat the join of state 'Go'"

// After a signal or timer handler, `.retry` is allowed. It skips the call, whose errors therefore remain.
joined
  .after(5, ({ to }) => to.Done())
  .timeout(5)
  .retry({ times: 1 })
const listening = call.on({ Poke: ({ stay }) => stay() }).retry({ delay: 5, maxDelay: 5 })
listening satisfies Handler<typeof Trip, "Go", "Done", never, Seat> // expect: "'string' is not assignable to type 'never'"

// A shared `.retry` skips these states too, so it removes no error.
const endless = { delay: 5, maxDelay: 5 }
type Infallible = Workflow.Workflow<typeof Trip, never, Seat>
const shared = Trip.implement({ Go: call }, { policy: (step) => step.timeout(5).retry(endless) })
shared satisfies Infallible // expect: "is not assignable to type 'never'"
const sharedJoin = Trip.implement({ Go: joined }, { policy: (step) => step.retry(endless) })
export const joinError: Workflow.Error<typeof sharedJoin> = 1
const plain = Trip.implement(
  { Go: Workflow.call(Seat, () => {}, { Booked: ({ to }) => to.Done() }) },
  { policy: (step) => step.retry(endless) }
)
export const childError: Workflow.Error<typeof plain> = "full"
