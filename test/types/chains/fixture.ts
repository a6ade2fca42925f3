/** The definitions and functions of which the generated workflows consist. */
import { Context, Effect, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"

/** The faults of a run, and the functions that it has called. Effects get it as a service, and async functions as input. */
export interface Scenario {
  readonly faults: ReadonlyArray<string>
  readonly calls: Array<string>
}
export const Scenario = Context.Reference<Scenario>("Scenario", { defaultValue: () => ({ faults: [], calls: [] }) })

/** A fault outlasts the limited retries, and then ends, so that an endless retry succeeds. */
const occursIn = ({ calls, faults }: Scenario, fault: string) => {
  calls.push(fault)
  return faults.includes(fault) && calls.filter((call) => call === fault).length <= 4
}

export const occurs = (fault: string) => Scenario.useSync((scenario) => occursIn(scenario, fault))

export const mayReject = async (scenario: Scenario) => {
  if (occursIn(scenario, "Promise")) throw new Error("rejected")
}

export const tagged = <const Tag extends string>(_tag: Tag) => ({ _tag })

export const mayFail = <const Tag extends string>(tag: Tag) =>
  Effect.flatMap(occurs(tag), (fails) => (fails ? Effect.fail(tagged(tag)) : Effect.void))

/** Slow work outlives the timers, signals and timeouts of a chain. */
export const work = Effect.flatMap(occurs("Slow"), (isSlow) => Effect.delay(mayFail("Work"), isSlow ? 20 : 1))

export class Flow extends Workflow.define("Flow")
  .signals({ Go: {}, S0: {}, S1: {}, S2: {} })
  .state("First", Workflow.type<Scenario>(), ["Last"])
  .state("Last", Schema.Void, ["Done"])
  .exit("Done")
  .start("First") {}

/** A failure here rolls back the state that has the chain. */
export const Last = Flow.task("Last", ({ to }) => Effect.as(mayFail("Last"), to.Done()))

export const next = ({ to }: Pick<Workflow.Context<typeof Flow, "First">, "to">) =>
  Effect.as(mayFail("Next"), to.Last())

export const once = { retry: { times: 0 }, grace: 0 }

export class Child extends Workflow.define("Child")
  .failure(Schema.Union([Schema.TaggedStruct("Work", {}), CompensationFailed]))
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

export const childLayer = Workflow.layer(
  Child.implement({
    Work: Child.task("Work", ({ to }) => Effect.as(work, to.Done())).undo(() => mayFail("ChildUndo"), once)
  })
)

export type AnyFlow<E = { readonly _tag: string }> = Workflow.Workflow<typeof Flow, E, Child>

/** Returns the workflow. The cast only makes the compiler print the tags of its errors in the declaration file. */
export const withTags = <E extends { readonly _tag: string }>(workflow: AnyFlow<E>) =>
  workflow as unknown as [E["_tag"]]
