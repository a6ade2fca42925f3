/** Generates the source of workflows that have a chain of policies on some kind of work. */
import { Array } from "effect"

interface Position {
  /** The tag with which the policy's own function fails. */
  readonly tag: string
  readonly index: number
  /** A catch's function, which differs between states, branches and the shared policy. */
  readonly recover: string
}

const isWork = `(e): e is Extract<typeof e, { _tag: "Work" }> => Predicate.isTagged(e, "Work")`
const isOther = `(e): e is Exclude<typeof e, { _tag: "Work" }> => !Predicate.isTagged(e, "Work")`

const policies = {
  times: () => "retry({ times: 1 })",
  endless: () => "retry({ delay: 1 })",
  computedDelay: () => "retry({ times: 1, delay: () => 1 })",
  schedule: ({ tag }) => `retry(Schedule.tap(Schedule.recurs(1), () => mayFail("${tag}")))`,
  builder: () => "retry(($) => $(Schedule.recurs(1)))",
  whileIs: () => `retry({ while: ${isOther} })`,
  untilIs: () => `retry({ until: ${isWork} })`,
  whileEffect: ({ tag }) => `retry({ while: () => Effect.as(mayFail("${tag}"), true) })`,
  whileAndUntil: () => `retry({ while: () => false, until: ${isOther} })`,
  maybeTimes: () => `retry({ times: 1 as number | undefined, while: ${isWork} })`,
  catch: ({ recover }) => `catch(${recover})`,
  catchTag: ({ recover }) => `catchTag("Work", ${recover})`,
  catchTags: ({ recover }) => `catchTags({ Work: ${recover} })`,
  orDie: () => "orDie()",
  timeout: () => "timeout(10)",
  guard: ({ tag }) => `guard((work) => Effect.andThen(mayFail("${tag}"), work))`,
  mapError: ({ tag }) => `guard((work) => Effect.mapError(work, () => tagged("${tag}")))`,
  hedge: () => "guard((work) => Effect.race(work, Effect.delay(work, 2)))",
  on: ({ index, tag }) => `on({ S${index}: ({ stay }) => Effect.as(mayFail("${tag}"), stay()) })`,
  after: ({ tag }) => `remind("${tag}", 5, ({ stay }) => Effect.as(mayFail("${tag}"), stay()))`,
  undo: ({ tag }) => `undo(() => mayFail("${tag}"), once)`
} satisfies Record<string, (position: Position) => string>

export type Policy = keyof typeof policies

const items = `Flow.forEach("First", () => Stream.fromEffect(mayFail("Items")), () => work)`
const undo = `() => mayFail("BranchUndo")`

const states: Record<string, string> = {
  task: `Flow.task("First", ({ to }) => Effect.as(work, to.Last()))`,
  asyncTask: `Flow.task("First", ({ input, to }) => mayReject(input).then(() => to.Last()))`,
  wait: `Flow.wait("First", { Go: ({ to }) => Effect.as(mayFail("Work"), to.Last()) })`,
  poll: `Flow.poll("First", function* ({ pending, to }) { yield* work; return (yield* occurs("Pending")) ? pending : to.Last() }, { schedule: Schedule.recurs(1) })`,
  call: `Flow.task("First", Workflow.call(Child, () => undefined, { Done: next }))`,
  split: `Flow.split("First", { a: () => work, b: () => 1 }).join(Join.all, next)`,
  forEach: `${items}.join(Join.allSettled({ within: 15 }), next)`
}

const branches: Record<string, (policy: string) => string> = {
  branch: (policy) =>
    `Flow.split("First", { a: () => work }).policy({ a: ${policy} }).undo({ a: ${undo} }, once).join(Join.all, next)`,
  asyncBranch: (policy) =>
    `Flow.split("First", { a: ({ input }) => mayReject(input) }).policy({ a: ${policy} }).join(Join.all, next)`,
  racingBranch: (policy) => `Flow.split("First", { a: () => work }).policy({ a: ${policy} }).join(Join.any, next)`,
  callingBranch: (policy) =>
    `Flow.split("First", { a: Workflow.call(Child, () => undefined) }).policy({ a: ${policy} }).join(Join.all, next)`,
  item: (policy) => `${items}.policy(${policy}).undo(${undo}, once).join(Join.all, next)`,
  countedItem: (policy) => `${items}.policy(${policy}).join(Join.atLeast(1), next)`,
  activity: (policy) =>
    `Workflow.perform(Flow, "First", { a: Workflow.activity(() => work, Schema.Void).policy(${policy}).undo(${undo}, once).with(() => undefined) }).join(Join.all, next)`
}

/** A policy in a chain. It keeps its `index` and `tag` if the chain is reordered. */
export interface Link extends Omit<Position, "recover"> {
  readonly policy: Policy
}

/** On a state, `inner` has its own policies and `outer` the shared ones. On a branch, `outer` has its state's policies. */
export interface Chain {
  readonly kind: string
  readonly inner: ReadonlyArray<Link>
  readonly outer: ReadonlyArray<Link>
}

export const kinds = Object.keys({ ...states, ...branches })

export const policyNames = Object.keys(policies) as ReadonlyArray<Policy>

export const isOneOf =
  (...names: ReadonlyArray<Policy>) =>
  ({ policy }: Link) =>
    names.includes(policy)

const orders = (length: number): ReadonlyArray<ReadonlyArray<Link>> =>
  length === 0
    ? [[]]
    : orders(length - 1).flatMap((links) =>
        policyNames.map((policy) => [...links, { policy, index: links.length, tag: policy + links.length }])
      )

const hasMethods = ({ inner, kind, outer }: Chain) =>
  !outer.some(isOneOf("undo")) &&
  !(["split", "forEach"].includes(kind) && inner.some(isOneOf("undo"))) &&
  !(kind in branches && inner.some(isOneOf("on", "after", "undo", "catchTags")))

/** Every order of this many policies, on every kind of work, with every division into `inner` and `outer`. */
export const chainsOf = (length: number): ReadonlyArray<Chain> =>
  orders(length)
    .flatMap((links) =>
      kinds.flatMap((kind) =>
        Array.makeBy(length + 1, (cut) => ({ kind, inner: links.slice(0, cut), outer: links.slice(cut) }))
      )
    )
    .filter(hasMethods)

export const nameOf = ({ inner, kind, outer }: Chain) =>
  [kind, ...inner.map(({ tag }) => tag), "|", ...outer.map(({ tag }) => tag)].join(" ")

const recoveries = {
  branch: (tag: string) => `() => mayFail("${tag}")`,
  state: (tag: string) => `({ to }) => Effect.as(mayFail("${tag}"), to.Last())`,
  shared: (tag: string) => `() => Effect.andThen(mayFail("${tag}"), Effect.die("caught"))`
}

const callsOf = (links: ReadonlyArray<Link>, owner: keyof typeof recoveries) =>
  links.map((link) => `.${policies[link.policy]({ ...link, recover: recoveries[owner](link.tag) })}`).join("")

const sourceOf = ({ inner, kind, outer }: Chain) => {
  const branch = branches[kind]?.(`(branch) => branch${callsOf(inner, "branch")}`)
  if (branch !== undefined) return `Flow.implement({ First: ${branch}${callsOf(outer, "state")}, Last })`
  const options = outer.length > 0 ? `, { policy: (step) => step${callsOf(outer, "shared")} }` : ""
  return `Flow.implement({ First: ${states[kind]}${callsOf(inner, "state")}, Last }${options})`
}

/** The module has its imports on the first line, and then one line for each chain. */
export const moduleOf = (chains: ReadonlyArray<Chain>) =>
  [
    `import { Effect, Predicate, Schedule, Schema, Stream } from "effect"; import { Join, Workflow } from "sluice"; import { Child, Flow, Last, mayFail, mayReject, next, occurs, once, tagged, withTags, work } from "./fixture.ts"`,
    // Without the constant, the parameter of `withTags` would act as an annotation.
    ...chains.map(
      (chain, index) => `export const chain${index} = () => { const flow = ${sourceOf(chain)}; return withTags(flow) }`
    )
  ].join("\n")
