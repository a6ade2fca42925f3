/** True error types of retried states with `.on` or `.after`. Tracking those handlers' errors would reject some. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import type { Task, WorkflowOptions } from "sluice/types"

export class M extends Workflow.define("M")
  .signal("Go")
  .signal("Ping")
  .state("A", Schema.Void, ["B"])
  .exit("B")
  .start("A") {}

type Of<E> = Workflow.Workflow<typeof M, E, never>
export interface Down {
  readonly _tag: "Down"
}
export interface Late {
  readonly _tag: "Late"
}
const [down, late] = [Effect.fail<Down>({ _tag: "Down" }), Effect.fail<Late>({ _tag: "Late" })]
const work = M.task("A", ({ to }) => Effect.as(down, to.B()))
const wait = M.wait("A", { Go: ({ to }) => to.B() })

export const deadline: Of<never> = M.implement({ A: wait.after(5, () => late).retry({ delay: 1 }) })
export const caught: Of<never> = M.implement({
  A: work
    .after(5, () => late)
    .catchTag("Late", ({ to }) => to.B())
    .retry({ delay: 1 })
})
export const cases: Of<never> = M.implement({
  A: work
    .after(5, () => late)
    .catchTags({ Late: ({ to }) => to.B(), Down: () => down })
    .retry({ delay: 1 })
})
export const died: Of<never> = M.implement({
  A: work
    .after(5, () => late)
    .orDie()
    .retry({ delay: 1 })
})
export const later: Of<never> = M.implement({
  A: work
    .after(5, () => late)
    .retry({ delay: 1 })
    .catch(({ to }) => to.B())
})
export const annotated: Task<typeof M, "A", "B", Down | Late, never> = work.on({ Go: () => late })
export const waitAsTask: Task<typeof M, "A", "B", never, never> = wait
export let reassigned = work.on({ Go: ({ stay }) => stay() })
reassigned = reassigned.after(5, () => down)
export const chosen: Of<Down> = M.implement({
  A: (Math.random() < 0.5 ? work : work.on({ Go: () => down })).retry({ times: 1 })
})
export const chosenWait: Of<never> = M.implement({
  A: (Math.random() < 0.5 ? wait : wait.on({ Ping: ({ stay }) => stay() })).after(5, ({ to }) => to.B())
})
const options: WorkflowOptions<typeof M, Down, never, Down, never, never> = {
  policy: (step) => step.retry({ times: 1 })
}
export const withOptions: Of<Down> = M.implement({ A: work.on({ Go: () => down }) }, options)
const policy = <E>(step: Task<typeof M, "*", never, E, never>) => step.retry({ times: 1 })
export const withPolicy: Of<Down> = M.implement({ A: work.on({ Go: () => down }) }, { policy })
export type ErrorOf<T> = T extends Task<infer _D, infer _N, infer _Taken, infer E, infer _R, infer _Own> ? E : "none"
export const inferred: ErrorOf<typeof reassigned> = { _tag: "Down" }

export const generic = <E, E2>(ping: Effect.Effect<void, E>, report: Effect.Effect<void, E2>) => {
  const pinging = M.task("A", ({ to }) => Effect.as(ping, to.B())).remind("nudge", 5, ({ stay }) =>
    Effect.as(ping, stay())
  )
  const guarded: Task<typeof M, "A", "B", E, never> = pinging.guard((work) => work)
  const handled: Task<typeof M, "A", "B", never, never> = pinging.catch(({ to }) => to.B()).guard((work) => work)
  const reporting = pinging.catch(({ to }) => Effect.as(report, to.B())).guard((work) => work)
  const reported: Task<typeof M, "A", "B", E2, never> = reporting
  const whole: Of<E2> = M.implement({ A: reporting })
  const shared: Of<E> = M.implement({ A: pinging }, { policy: (step) => step.guard((work) => work) })
  return { guarded, handled, pinging, reported, reporting, shared, whole }
}

export const harmless: Of<never> = M.implement({ A: work.on({ Go: ({ stay }) => stay() }).retry({ delay: 1 }) })
export const timed: Of<never> = M.implement({
  A: work
    .on({ Go: () => late })
    .catch(({ to }) => to.B())
    .timeout(5)
    .retry({ delay: 1 })
})
export const ownHandler: Of<never> = M.implement({
  A: M.wait("A", { Go: ({ to }) => Effect.as(down, to.B()) }).retry({ delay: 1 })
})

// The helper's timer is the wait's deadline, which is retried. The compiler sees only a Task.
const nag = (task: Task<typeof M, "A", "B", never, never>) =>
  task.after(5, () => Effect.fail("late")).retry({ delay: 1 })
export const nagged: Workflow.Workflow<typeof M, never, never> = M.implement({
  A: nag(M.wait("A", { Go: ({ to }) => to.B() }))
})

// The handler is async, but cannot reject.
export const layer = Workflow.layer(
  M.implement({
    A: M.task("A", async ({ to }) => to.B())
      .on({ Go: async ({ to }) => to.B() })
      .retry({ delay: 1 })
  })
)

// The failure blocks the run, and never reaches a caller.
export class D extends Workflow.durable("D", { timeout: "1 day" })
  .signal("Go")
  .state("A", Schema.Void, ["Done"])
  .exit("Done")
  .start("A") {}
const A = D.task("A", ({ to }) => to.Done()).on({ Go: () => Effect.fail("down") })
export const durable: Workflow.Workflow<typeof D, never, never> = D.implement(
  { A },
  { policy: (step) => step.retry({ delay: 1 }) }
)
