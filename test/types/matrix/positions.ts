/**
 * The places where a user hands Sluice a function.
 *
 * A position is code in up to three stages: an unfinished `part` such as a split, a `handler`, and the `whole` workflow
 * or Layer. In each stage, `$` stands for the stage before it. In the first, it is the function, or its record.
 */
import type { Aspect } from "./mistakes.ts"

export interface Position {
  /** The public methods that this position tests, as `publicCallbacks` names them. */
  readonly covers?: ReadonlyArray<string>
  /** Statements that come first. */
  readonly before?: string
  readonly part?: string
  readonly handler?: string
  /** Default: `implement`, with the handler for `Pay`. */
  readonly whole?: string
  /** The true types of the stages. `$E` and `$R` stand for the permitted errors and services. */
  readonly partType?: string
  readonly wholeType?: string
  /** An error and a service that the position itself adds. */
  readonly error?: string
  readonly service?: string
  /** Set if the function is an entry of a record. `others` are its other entries, and `type` is its exported type. */
  readonly record?: {
    readonly key: string
    readonly others?: string
    readonly type?: string
    readonly isRequired?: true
  }
  /** Code around the function, inside its record. */
  readonly around?: string
  /** The type of the function's context, in which `$N` is the state. Default: `T.Context<D, $N>`. */
  readonly context?: string
  /** The property of the context that the function reads, and its field. Default: `payload.cents`. */
  readonly data?: string
  readonly field?: string
  /** The mistakes that the function can make. Default: all. */
  readonly aspects?: ReadonlyArray<Aspect>
  /** Default: a transition. A guard returns the work that it gets as its first argument. */
  readonly returns?: "value" | "work" | "stay"
  /** The type of a value, if it is not a number. */
  readonly valueType?: "boolean" | "string" | "Date" | "T.SharedRateOptions"
  /** Set if the function must return its result directly, without an Effect. */
  readonly isPlain?: true
  /** A kind of function that the position does not accept. */
  readonly rejects?: "async" | "generator"
  /** Set if nothing gives the function a context, so that its parameter always has an annotation. */
  readonly needsAnnotation?: true
}

const value: Position = {
  context: "T.BranchContext<D, $N>",
  returns: "value",
  aspects: ["result", "context", "error", "service"]
}
const plainValue: Position = { ...value, aspects: ["result", "context"], isPlain: true }
const undo: Position = {
  ...value,
  context: "T.BranchUndoContext<D, $N>",
  aspects: ["context", "service"],
  error: "CompensationFailed"
}
const taskUndo: Position = { ...undo, context: "T.UndoContext<D>", data: "input" }
const condition: Position = { ...plainValue, aspects: ["context"], valueType: "boolean" }
const retryCondition: Position = { ...condition, context: "{ payload: typeof input }" }
const guardKey: Position = { ...condition, valueType: "string", service: "unknown" }
const observer: Position = {
  ...value,
  aspects: ["context", "service"],
  context: "T.RunEvent",
  data: "runId",
  field: "length",
  rejects: "generator",
  wholeType: "Layer.Layer<never, never, $R>"
}
const guard: Position = { ...value, returns: "work" }
const caught: Position = { context: "T.CatchContext<D, $N, Busy>" }
const signal = { context: 'T.SignalContext<D, $N, "Go">', record: { key: "Go", type: 'T.SignalCases<D, "Pay">' } }
const childExit: Position = { record: { key: "End", isRequired: true }, service: "Child" }
const states: Position = { record: { key: "Pay", others: "Ship,", type: "T.Handlers<D>", isRequired: true } }
const layer: Position = { wholeType: "Layer.Layer<never, never, $R>" }
// An error blocks a durable run, so it need not be declared.
const durable: Position = {
  before:
    "type D = typeof DurableOrder; type Order = DurableOrder; const Order = DurableOrder; const { done, lost, Ship } = durable;",
  aspects: ["target", "result", "context", "service"]
}
const durableLayer: Position = { ...layer, ...durable, service: "Layer.Success<typeof Memory.layer>" }
// These functions may go to every exit, so they belong to a definition without `Lost`.
const nextOrder: Position = { before: "type D = typeof NextOrder; const done = nextDone;" }
const test: Position = { wholeType: "Effect.Effect<unknown, never, $R>" }

export const implement = "Order.implement({ Ship, Pay: $ })"
const inlineShip = "Ship: ({ to }) => (flag ? to.Done(1) : to.Lost(1)),"
const join = (result = "1") => `.join(Join.all, ({ results, to }) => to.Done(${result}))`
const joinWith = (rule: string) => `split.join(${rule}, () => done).orDie()`
const perform = (branch: string) => `Workflow.perform(Order, "Pay", { a: ${branch} })${join("results.a")}`
const stubbed = (stub: string) => `Testing.run(order, input, { stubs: { Pay: ${stub} } })`
const itemPolicy = (policy: string) => `each.policy((item) => item.${policy})${join("results[0]")}`
const splitType = 'T.Split<D, "Pay", { readonly a: Effect.Effect<number, Busy, $R> }, $R, CompensationFailed, "a">'
const branches: Position = {
  ...value,
  record: { key: "a", others: "z: () => 1," },
  handler: `$${join('"a" in results ? (results.a ?? 1) : 1')}`
}

const phased: Position = {
  before: "type D = typeof PhasedOrder; const { calm, done, failing, Ship } = phased;",
  whole: "PhasedOrder.implement({ Ship, Pay: $ })"
}
const paying = (handlers: string, policy = "on({ Stop: () => done })") =>
  `Workflow.phase(PhasedOrder, "Paying", ${handlers}, (step) => step.${policy})`
const phasePolicy = (policy: string) => ({ ...phased, handler: `${paying("{ Pay: failing }", policy)}.Pay` })
const phaseOfState = '{ Pay: "Paying"; Ship: "Shipping" }[$N]'
const caughtByPhase = `T.CatchContext<D, ${phaseOfState}, Busy>`

export const positions = {
  // Plain functions as handlers

  implement: { ...states, covers: ["Definition.implement"], whole: "Order.implement($)" },
  "implement, beside an inline function": { whole: `Order.implement({ ${inlineShip} Pay: $ })` },
  "implement, with options": { whole: "Order.implement({ Ship, Pay: $ }, { check: true })" },
  "implement, with a policy": {
    whole: "Order.implement({ Ship, Pay: $ }, { policy: (step) => step.retry({ times: 1 }) })"
  },
  "handlers, in implement": { ...states, covers: ["Definition.handlers"], whole: "Order.implement(Order.handlers($))" },
  "handlers, in a constant": {
    ...states,
    whole: "Order.implement((() => { const some = Order.handlers($); return some })())"
  },
  "handlers, spread": { whole: "Order.implement({ Ship, ...Order.handlers({ Pay: $ }) })" },
  "handlers, merged": { whole: "Order.implement(Order.merge([Order.handlers({ Pay: $ }), { Ship }]))" },
  merge: { covers: ["Definition.merge"], whole: "Order.implement(Order.merge([{ Pay: $ }, { Ship }]))" },

  // Kinds of handler

  task: { covers: ["HandlerConstructors.task"], handler: 'Order.task("Pay", $)' },
  "task, in a record": { ...states, around: 'Order.task("Pay", $)', whole: "Order.implement($)" },
  once: {
    rejects: "async",
    covers: ["durable.once"],
    handler: 'Order.task("Pay", Durable.once($))',
    error: "SqlError.SqlError",
    service: "SqlClient.SqlClient"
  },
  wait: { ...signal, covers: ["HandlerConstructors.wait"], handler: 'Order.wait("Pay", $).after(1, () => done)' },
  poll: {
    covers: ["HandlerConstructors.poll"],
    context: "T.PollContext<D, $N>",
    handler: 'Order.poll("Pay", $, { schedule: 1 })',
    error: "PollExhausted"
  },
  "child input": {
    ...plainValue,
    covers: ["Workflow.call"],
    context: "T.Context<D, $N>",
    whole: "Order.implement({ Ship, Pay: Workflow.call(Child, $, { End: () => done }) })",
    service: "Child"
  },
  "child exit": { ...childExit, whole: "Order.implement({ Ship, Pay: Workflow.call(Child, () => 1, $) })" },
  "child exit, in handlers": {
    ...childExit,
    whole: "Order.implement(Order.handlers({ Ship, Pay: Workflow.call(Child, () => 1, $) }))"
  },
  "child exit, in a task": { ...childExit, handler: 'Order.task("Pay", Workflow.call(Child, () => 1, $))' },

  // Policies and compensations

  catch: { ...caught, covers: ["Task.catch"], handler: "failing.catch($)" },
  catchTag: { ...caught, covers: ["Task.catchTag"], handler: 'failing.catchTag("Busy", $)' },
  catchTags: {
    ...caught,
    covers: ["Task.catchTags"],
    record: { key: "Busy", type: 'T.CatchCases<D, "Pay", Busy>' },
    handler: "failing.catchTags($)"
  },
  on: { ...signal, covers: ["Task.on"], handler: "calm.on($)" },
  "on, beside another case": {
    ...signal,
    record: { ...signal.record, others: "Stop: () => done," },
    handler: "calm.on($)"
  },
  after: { covers: ["Task.after"], context: "T.DeadlineContext<D, $N>", handler: "calm.after(1, $)" },
  remind: {
    covers: ["Task.remind"],
    context: "T.TimeContext<D, $N>",
    aspects: ["context", "error", "service"],
    returns: "stay",
    handler: 'calm.remind("nudge", 1, $)'
  },
  timeout: { ...plainValue, covers: ["Task.timeout"], handler: "calm.timeout($).orDie()" },
  guard: { ...guard, covers: ["Task.guard"], handler: "calm.guard($)" },
  "retry condition": {
    ...retryCondition,
    covers: ["Task.retry"],
    handler: "failing.catch(() => Effect.fail({ payload: input })).retry({ while: $ }).orDie()"
  },
  "key of a breaker": {
    ...guardKey,
    covers: ["guard.circuitBreaker"],
    handler: "calm.guard(Guard.circuitBreaker({ key: $ })).orDie()"
  },
  "key of a rate limit": {
    ...guardKey,
    covers: ["guard.rateLimiter"],
    handler: "calm.guard(Guard.rateLimiter({ key: $, limit: 1, window: 1 })).orDie()"
  },
  "shared rate": {
    ...guardKey,
    covers: ["guard.sharedRate"],
    handler: 'calm.guard(Guard.sharedRate("bank", $))',
    valueType: "T.SharedRateOptions"
  },
  "shared guard": {
    ...guard,
    context: 'T.BranchContext<D, "*">',
    data: "input",
    record: { key: "policy" },
    around: '(step: T.Task<D, "*", never, never, never>) => step.guard($)',
    whole: "Order.implement({ Ship, Pay: calm }, $)"
  },
  undo: { ...taskUndo, covers: ["Task.undo"], handler: "calm.undo($)" },

  // Phases

  member: {
    ...phased,
    covers: ["Workflow.phase"],
    record: { key: "Pay", isRequired: true },
    whole: `PhasedOrder.implement({ Ship, ...${paying("$")} })`
  },
  "member, as a task": { ...phased, handler: `${paying('{ Pay: PhasedOrder.task("Pay", $) }')}.Pay` },
  "phase on": {
    ...phasePolicy("on($)"),
    covers: ["PhaseStep.on"],
    context: `T.SignalContext<D, ${phaseOfState}, "Go">`,
    record: { key: "Go", others: "Stop: () => done,", type: 'T.SignalCases<D, "Paying">' }
  },
  "phase catch": { ...phasePolicy("catch($)"), covers: ["PhaseStep.catch"], context: caughtByPhase },
  "phase catchTag": { ...phasePolicy('catchTag("Busy", $)'), covers: ["PhaseStep.catchTag"], context: caughtByPhase },
  "phase catchTags": {
    ...phasePolicy("catchTags($).on({ Stop: () => done })"),
    covers: ["PhaseStep.catchTags"],
    context: caughtByPhase,
    record: { key: "Busy", type: 'T.CatchCases<D, "Paying", Busy>' }
  },
  "phase deadline": {
    ...phasePolicy("after(() => new Date(), $)"),
    covers: ["PhaseStep.after"],
    context: `T.DeadlineContext<D, ${phaseOfState}>`
  },
  "date of a phase": {
    ...plainValue,
    ...phasePolicy("after($, () => done)"),
    aspects: ["context"],
    context: `T.BranchContext<D, ${phaseOfState}>`,
    valueType: "Date"
  },

  // Branches

  branch: { ...branches, covers: ["HandlerConstructors.split"], part: 'Order.split("Pay", $)' },
  "only branch": {
    ...value,
    part: 'Order.split("Pay", { a: $ })',
    partType: splitType,
    handler: `$${join("results.a")}`,
    error: "CompensationFailed"
  },
  "performed branch": { ...branches, covers: ["Workflow.perform"], part: 'Workflow.perform(Order, "Pay", $)' },
  "branch policy": {
    ...branches,
    covers: ["SplitNeedingJoin.policy"],
    record: { key: "a" },
    around: '(branch: T.Branch<T.BranchContext<D, "Pay">, number, Busy, never>) => branch.catch($)',
    part: "split.policy($)",
    partType: splitType,
    error: "CompensationFailed"
  },
  "branch undo": {
    ...undo,
    covers: ["SplitNeedingJoin.undo"],
    record: { key: "a" },
    part: "split.undo($)",
    partType: splitType,
    handler: `$${join()}`
  },
  "signal filter": {
    ...condition,
    covers: ["Workflow.signal"],
    handler: `Order.split("Pay", { a: Workflow.signal("Go", $) })${join()}`
  },
  "join function": {
    covers: ["SplitNeedingJoin.join"],
    context: "T.JoinContext<D, $N, { a: number }>",
    handler: "split.join(Join.all, $)"
  },
  "join count": { ...plainValue, covers: ["Join.atLeast"], handler: joinWith("Join.atLeast($)") },
  "join deadline": { ...plainValue, covers: ["Join.allSettled"], handler: joinWith("Join.allSettled({ within: $ })") },

  // Items

  item: {
    ...value,
    covers: ["HandlerConstructors.forEach"],
    context: "T.ItemContext<D, $N, number>",
    part: 'Order.forEach("Pay", () => [1], $)',
    partType: 'T.ForEach<D, "Pay", number, number, $E, $R>',
    handler: `$${join("results[0]")}`
  },
  "item catch": { ...value, covers: ["ForEachNeedingJoin.policy", "Branch.catch"], handler: itemPolicy("catch($)") },
  "item catchTag, after an undo": {
    ...value,
    covers: ["UndoableForEachNeedingJoin.policy", "Branch.catchTag"],
    handler: `each.undo(() => 1).policy((item) => item.catchTag("Busy", $))${join("results[0]")}`,
    error: "CompensationFailed"
  },
  "item guard": { ...guard, covers: ["Branch.guard"], handler: itemPolicy("orDie().guard($)") },
  "item timeout": { ...plainValue, covers: ["Branch.timeout"], handler: itemPolicy("timeout($).orDie()") },
  "item retry condition": {
    ...retryCondition,
    covers: ["Branch.retry"],
    handler: itemPolicy("catch(() => Effect.fail({ payload: input })).retry({ while: $ }).orDie()")
  },
  "item undo": { ...undo, covers: ["ForEachNeedingJoin.undo"], handler: `each.undo($)${join()}` },
  "join function of items": { covers: ["UndoableForEachNeedingJoin.join"], handler: "each.join(Join.all, $)" },

  // Activities

  activity: {
    ...value,
    covers: ["Workflow.activity"],
    context: "{ payload: Workflow.Payload<D, $N> }",
    needsAnnotation: true,
    part: "Workflow.activity($, Schema.Number)",
    partType: "T.Activity<{ payload: typeof input }, number, $E, $R>",
    handler: perform("$.with(({ payload }) => ({ payload }))")
  },
  "activity input": {
    ...plainValue,
    covers: ["CompleteActivity.with"],
    context: "T.ActivityInputContext<Workflow.Payload<D, $N>>",
    handler: perform("Workflow.activity((cents: number) => cents, Schema.Number).with($)")
  },
  "activity policy": {
    ...value,
    covers: ["Activity.policy"],
    context: "{ error: typeof input }",
    data: "error",
    handler: perform(
      "Workflow.activity(() => Effect.as(Effect.fail(input), 1), Schema.Number).policy((work) => work.catch($)).with(() => {})"
    )
  },
  "activity undo": {
    ...undo,
    covers: ["Activity.undo"],
    context: "T.ActivityUndoContext<Workflow.Payload<D, $N>>",
    data: "input",
    handler: perform("Workflow.activity((_: typeof input) => 1, Schema.Number).undo($).with(() => input)")
  },

  // Running a workflow

  "Workflow.layer": { ...layer, covers: ["Workflow.layer"], whole: `Workflow.layer(${implement})` },
  "Durable.layer": { ...durableLayer, covers: ["durable.layer"], whole: `Durable.layer(${implement})` },
  group: {
    ...durableLayer,
    covers: ["DurableGroup.add"],
    part: `Durable.group().add(${implement})`,
    partType: "T.DurableGroup<Workflow.Workflow<D, $E, $R>, Order, $R>",
    whole: "$.layer()"
  },
  open: {
    ...durable,
    covers: ["promise.open"],
    whole: `open(${implement}, { journal: Memory.layer, provide: [mailLayer] })`,
    wholeType: "Promise<Runs<D>>"
  },
  observer: { ...observer, covers: ["observer.of"], whole: "Observer.of(Order, $)" },
  "observer of all workflows": { ...observer, covers: ["observer.layer"], whole: "Observer.layer($)" },
  "job input": {
    ...plainValue,
    covers: ["scheduler.job"],
    context: "T.Tick",
    data: "time",
    field: "epochMilliseconds",
    record: { key: "input", isRequired: true },
    whole: "Scheduler.job(Child, $)",
    wholeType: "T.Job<typeof Child>"
  },
  migration: {
    ...nextOrder,
    covers: ["durable.migrate"],
    context: "T.ArrivalContext<D, Workflow.Payload<D, $N>>",
    aspects: ["target", "result", "context"],
    isPlain: true,
    record: { key: "Pay" },
    whole: "Durable.migrate(Order, NextOrder, { states: $ })",
    wholeType: "object"
  },
  "migration undo": {
    ...undo,
    rejects: "generator",
    context: "{ input: typeof input }",
    data: "input",
    aspects: ["context"],
    record: { key: "Pay" },
    whole: "Durable.migrate(Order, NextOrder, { undo: $ })",
    wholeType: "object"
  },

  // The test kit

  "Testing.run": {
    whole: `Testing.run(${implement}, input)`,
    wholeType: "Effect.Effect<Testing.Report<D, $E>, never, $R>"
  },
  stubs: {
    ...test,
    covers: ["testing.run"],
    record: { key: "Pay", type: "T.Stubs<D>" },
    whole: "Testing.run(order, input, { stubs: $ })"
  },
  "stubs, beside another stub": {
    ...test,
    whole: "Testing.run(order, input, { stubs: { Ship: () => done, Pay: $ } })"
  },
  "Testing.stub": {
    ...test,
    covers: ["testing.stub"],
    part: "Testing.stub(failing, $)",
    partType: 'T.Stub<D, "Pay", $R>',
    whole: stubbed("$")
  },
  "Testing.branches": {
    ...value,
    ...test,
    covers: ["testing.branches"],
    record: { key: "a" },
    whole: stubbed(`Testing.branches(split${join()}, $)`)
  },
  "Testing.items": { ...value, ...test, covers: ["testing.items"], whole: stubbed(`Testing.items(each${join()}, $)`) },
  "Testing.layer": {
    ...nextOrder,
    ...layer,
    covers: ["testing.layer"],
    context: "T.CalleeContext<D>",
    data: "input",
    aspects: ["target", "result", "context", "service"],
    whole: "Testing.layer(NextOrder, $)"
  },
  "Testing.layer, with a failure": {
    ...layer,
    context: "T.CalleeContext<D>",
    data: "input",
    aspects: ["error"],
    whole: "Testing.layer(Order, $)"
  }
} satisfies Record<string, Position>

/** The methods that `publicCallbacks` finds but that have no position, by the reason. */
export const withoutPosition = {
  "Its function gets no context and returns no transition": [
    "AwaitableStore.modify",
    "AwaitableStore.update",
    "Store.modify",
    "Store.update",
    "durable/memory.inStorage",
    "durable/postgres.layer",
    "durable/sqlite.layer",
    "http.layer",
    "page.layer",
    "testing.world.ask",
    "testing.explore",
    "durable.client",
    "durable/cloudflare.make",
    "promise.open.client",
    "promise.toPromise",
    "promise.work"
  ],
  "It takes stubs with the same types as `Testing.run`": ["testing.crashes", "testing.runDurable"],
  "It exists only to explain a mistake, and no call compiles": [
    "CompleteActivity.policy",
    "CompleteActivity.undo",
    "CompleteActivity.undo.compensate",
    "WithoutCompensate.compensate",
    "Unstarted.handlers",
    "Unstarted.implement",
    "Unstarted.run"
  ],
  "Only a check of its argument mentions a function": ["Builder.start", "Scheduler.trigger"]
}
