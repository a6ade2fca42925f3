/** Correct programs that a stricter check could reject. All must keep compiling. */
import { Data, Effect, Option, Record, Schema } from "effect"
import {
  type AllBranchesFailed,
  type CompensationFailed,
  Join,
  type Rejected,
  type StateTimeout,
  Workflow
} from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import type * as T from "sluice/types"
import {
  Busy,
  busy,
  type Child,
  calm,
  type Down,
  done,
  down,
  failing,
  fine,
  flag,
  input,
  lost,
  NextOrder,
  nextDone,
  Order,
  order,
  Ship,
  split
} from "./fixture.ts"

type D = typeof Order
type Flow<E, R = never> = Workflow.Workflow<D, E, R>

/** Compiles only if the two types are equal, and neither is `any`. */
declare const same: <A, B>(_: 0 extends 1 & (A | B) ? false : [A, B] extends [B, A] ? true : false) => void

const trueTypes = {
  "async handler, no errors annotated"() {
    const workflow: Flow<never> = Order.implement({ Ship, Pay: async ({ to }) => to.Done(1) })
  },
  "async task, only the domain error annotated"() {
    const workflow: Flow<Busy> = Order.implement({ Ship, Pay: failing.after(1, async ({ to }) => to.Done(1)) })
  },
  "async handler, annotated, in a Layer"() {
    const workflow: Flow<never> = Order.implement({ Ship, Pay: async ({ to }) => to.Done(1) }, { check: true })
    Workflow.layer(workflow)
  },
  "async handler in a generic factory"() {
    const make = <E, R>(e: Effect.Effect<number, E, R>): Flow<E, R> =>
      Order.implement({
        Ship,
        Pay: Order.task("Pay", ({ to }) => Effect.map(e, to.Done)).after(1, async ({ to }) => to.Done(1))
      })
  },
  "async test double of a workflow"() {
    const workflow: typeof order = Order.implement({ Ship, Pay: async ({ to }) => to.Done(1) })
  },
  "async handler keeps Rejected without an annotation"() {
    const workflow = Order.implement({ Ship, Pay: async ({ to }) => to.Done(1) })
    same<Workflow.Error<typeof workflow>, Rejected>(true)
  },
  "async handler annotated widely"() {
    const Pay = async () => done
    const a: Flow<Error> = Order.implement({ Ship, Pay }),
      b: Flow<unknown> = Order.implement({ Ship, Pay }),
      c: Flow<any, any> = Order.implement({ Ship, Pay }),
      d: Flow<Rejected> = Order.implement({ Ship, Pay })
  },
  "literal error"() {
    const workflow: Flow<"down"> = Order.implement({
      Ship,
      Pay: ({ to }) => Effect.as(Effect.fail("down"), to.Done(1))
    })
  },
  "handler of type any, or one that returns any"() {
    Order.implement({ Ship, Pay: calm as any })
    Order.implement({ Ship, Pay: () => done as any })
    Order.implement({ Ship, Pay: async () => done as any })
  },
  "generic factory, annotated afterwards"() {
    const make = <E, R>(Pay: T.Handler<D, "Pay", "Done", E, R>) => {
      const workflow = Order.implement({ Pay, Ship })
      const claim: Flow<E, R> = workflow
      return workflow
    }
    const workflow = make(failing)
    same<Workflow.Error<typeof workflow>, Busy>(true)
  },
  "error of type any"() {
    const workflow: Flow<Down> = Order.implement({
      Ship,
      Pay: ({ to }) => Effect.map(down as Effect.Effect<number, any>, to.Done)
    })
  },
  "tasks mapped with Record.map"() {
    Order.implement(Record.map({ Pay: calm, Ship }, (task) => task))
  },
  "functions mapped with Record.map"() {
    Order.implement(
      Record.map(
        Order.handlers({ Pay: ({ to }) => to.Done(1), Ship: ({ to }) => (flag ? to.Done(1) : to.Lost(1)) }),
        (f) => f
      )
    )
  },
  "functions without a parameter mapped with Record.map"() {
    Order.implement(Record.map({ Pay: () => done, Ship: () => (flag ? done : lost) }, (f) => f))
  },
  "a flag chooses a function with fewer targets"() {
    Order.implement({ Pay: calm, Ship: flag ? Ship : ({ to }) => to.Done(1) })
  },
  "a flag chooses a task with fewer targets"() {
    Order.implement({ Pay: calm, Ship: flag ? Ship : Order.task("Ship", ({ to }) => to.Done(1)) })
  },
  "a flag chooses between partial records"() {
    Order.handlers(flag ? { Pay: calm } : { Ship })
  },
  "partial overrides"() {
    const make = (more: Partial<{ Pay: typeof calm; Ship: typeof Ship }>) =>
      Order.implement({ Pay: calm, Ship, ...more })
  },
  "overrides of a wide type"() {
    const make = (more: T.SomeHandlers<D>) => Order.implement({ Pay: calm, Ship, ...more })
  },
  "record of a wide type"() {
    const make = (all: T.Handlers<D>): Flow<Down> => Order.implement(all)
  },
  "handler annotated with more targets"() {
    const Pay: T.Handler<D, "Pay", "Done" | "Lost", never, never> = calm
    Order.implement({ Pay, Ship })
  },
  "optional parameter and optional property"() {
    Order.implement({ Ship, Pay: (_?: { fee?: number }) => done })
    Order.implement({ Ship, Pay: ({ to, fee = 1 }: T.Context<D, "Pay"> & { fee?: number }) => to.Done(fee) })
  },
  "parameter of type any, unknown or void"() {
    Order.implement({ Ship, Pay: (_: any) => done })
    Order.implement({ Ship, Pay: (_: unknown) => done })
    Order.implement({ Ship, Pay: (_: void) => done })
  },
  "parameter that is a dictionary"() {
    Order.implement({ Ship, Pay: (_: globalThis.Record<string, unknown>) => done })
    Order.implement({ Ship, Pay: (_: T.Context<D, "Pay"> & globalThis.Record<string, unknown>) => done })
  },
  "function that is generic in its state"() {
    const Pay = <N extends "Pay" | "Ship">(_: T.Context<D, N>) => done
    Order.implement({ Pay, Ship })
  },
  "overloaded function"() {
    function Pay(c: T.Context<D, "Pay">): typeof done
    function Pay(c: { payload: string }): typeof done
    function Pay() {
      return done
    }
    Order.implement({ Pay, Ship })
  },
  "handlers() in a factory with a generic schema"() {
    const make = <P>(s: Schema.Codec<P>) => {
      const Own = Workflow.define("Own").state("Pay", s, ["Ship"]).state("Ship", s, ["End"]).exit("End", s).start("Pay")
      const some = Own.handlers({
        Ship: Own.task("Ship", ({ payload, to }) => to.End(payload)),
        Pay: ({ payload, to }) => to.Ship(payload)
      })
      return Own.implement(some)
    }
  },
  "explicit type arguments"() {
    Order.implement<D, { Pay: typeof failing; Ship: typeof Ship }>({ Pay: failing, Ship })
    Order.handlers<D, { Ship: typeof Ship }>({ Ship })
  },
  "split reassigned with a retry"() {
    let s = Order.split("Pay", { a: () => busy })
    if (flag) s = s.policy({ a: (b) => b.retry({ times: 1 }) })
  },
  "split reassigned with a catch"() {
    let s = Order.split("Pay", { a: () => busy })
    if (flag) s = s.policy({ a: (b) => b.catch(() => fine) })
  },
  "split with a policy replaced by one without"() {
    const plain = Order.split("Pay", { a: () => busy })
    let s = plain.policy({ a: (b) => b.retry({ times: 1 }) })
    if (flag) s = plain
  },
  "optional branch whose result is read"() {
    Order.split("Pay", { z: () => 1, ...(flag && { a: () => fine }) }).join(Join.all, ({ results, to }) =>
      to.Done(results.a ?? results.z)
    )
  },
  "split over a generic record"() {
    const make = <K extends string>(all: globalThis.Record<K, () => Effect.Effect<number>>) =>
      Order.split("Pay", all as globalThis.Record<string, () => Effect.Effect<number>>).join(
        Join.any,
        ({ results, to }) => to.Done(results.value)
      )
  },
  "split with a generic value"() {
    const make = <Value, E, R>(e: Effect.Effect<Value, E, R>, f: (a: Value) => number) =>
      Order.split("Pay", { a: () => e })
        .policy({ a: (b) => b.timeout(1) })
        .join(Join.all, ({ results, to }) => to.Done(f(results.a)))
  },
  "own static members"() {
    class Own extends Order {
      static states = 1
      static exits = 1
      static outline = 1
      static transitions = 1
    }
    Own.implement({ Pay: calm, Ship })
  },
  "own extension of AnyDefinition"() {
    interface Mine extends Workflow.AnyDefinition {
      run(input: never): unknown
      graph: { name: string }
    }
    const d: Mine = Order
  },
  "literal error with a readonly tuple"() {
    const workflow: Flow<{ code: 404; ids: readonly [number, number] }> = Order.implement({
      Ship,
      Pay: ({ to }) => Effect.as(Effect.fail({ code: 404, ids: [1, 2] }), to.Done(1))
    })
  },
  "literal error with an optional field"() {
    const workflow: Flow<{ _tag: "No"; why?: string }> = Order.implement({
      Ship,
      Pay: ({ to }) => Effect.as(Effect.fail({ _tag: "No", why: "a" }), to.Done(1))
    })
  },
  "literal error with a wider field"() {
    const workflow: Flow<{ _tag: "No"; cause: unknown }> = Order.implement({
      Ship,
      Pay: ({ to }) => Effect.as(Effect.fail({ _tag: "No", cause: new Error("x") }), to.Done(1))
    })
  },
  "generic error beside a literal one"() {
    const make = <E>(e: Effect.Effect<number, E>): Flow<E | "empty"> =>
      Order.implement({
        Ship,
        *Pay({ to }) {
          const n = yield* e
          return n ? to.Done(n) : yield* Effect.fail("empty")
        }
      })
  },
  "nested literal error"() {
    const workflow: Flow<AllBranchesFailed<{ branch: "a"; error: "down" }>> = Order.implement({
      Ship,
      Pay: Order.split("Pay", { a: () => Effect.fail("down") }).join(Join.any, () => done)
    })
  },
  "literal errors of other primitive types"() {
    const a: Flow<false> = Order.implement({ Ship, Pay: () => Effect.as(Effect.fail(false), done) })
    const b: Flow<{ isFatal: true; code: 1n }> = Order.implement({
      Ship,
      Pay: () => Effect.as(Effect.fail({ isFatal: true, code: 1n }), done)
    })
  },
  "member of an enum as an error"() {
    enum Code {
      Gone,
      Late
    }
    enum Reason {
      Gone = "gone",
      Late = "late"
    }
    const a: Flow<Code.Gone> = Order.implement({ Ship, Pay: () => Effect.as(Effect.fail(Code.Gone), done) })
    const b: Flow<{ reason: Reason.Late }> = Order.implement({
      Ship,
      Pay: () => Effect.as(Effect.fail({ reason: Reason.Late }), done)
    })
  },
  "two literal errors with different fields"() {
    const workflow: Flow<{ _tag: "Low"; by: number } | { _tag: "Shut" }> = Order.implement({
      Ship,
      *Pay() {
        if (flag) yield* Effect.fail({ _tag: "Low", by: 1 })
        if (flag) yield* Effect.fail({ _tag: "Shut" })
        return done
      }
    })
  },
  "literal error inside a class, an Option or a dictionary"() {
    class Refusal<Why> extends Data.TaggedError("Refusal")<{ why: Why }> {}
    const a: Flow<Refusal<"shut">> = Order.implement({
      Ship,
      Pay: () => Effect.as(Effect.fail(new Refusal({ why: "shut" })), done)
    })
    const b: Flow<Option.Option<"shut">> = Order.implement({
      Ship,
      Pay: () => Effect.as(Effect.fail(Option.some("shut")), done)
    })
    const c: Flow<{ [field: string]: "missing" }> = Order.implement({
      Ship,
      Pay: () => Effect.as(Effect.fail({ name: "missing" }), done)
    })
  },
  "generic error inside a literal one"() {
    const make = <E>(work: Effect.Effect<number, E>): Flow<{ _tag: "Wrapped"; cause: E }> =>
      Order.implement({
        Ship,
        Pay: () =>
          Effect.as(
            Effect.mapError(work, (cause) => ({ _tag: "Wrapped", cause })),
            done
          )
      })
  },
  "literal error with a generic tag"() {
    const make = <Tag extends string>(tag: Tag): Flow<{ _tag: Tag; code: 1 }> =>
      Order.implement({ Ship, Pay: () => Effect.as(Effect.fail({ _tag: tag, code: 1 }), done) })
  },
  "generic errors with policies and an undo"() {
    const make = <E, R>(work: Effect.Effect<number, E, R>): Flow<E | StateTimeout | CompensationFailed, R> =>
      Order.implement({
        Ship,
        Pay: Order.task("Pay", () => Effect.as(work, done))
          .guard((step) => Effect.delay(step, 1))
          .retry({ times: 1 })
          .timeout(1)
          .undo(() => 1)
      })
  },
  "constrained generic error, partly caught"() {
    const make = <E extends Busy | Down>(work: Effect.Effect<number, E>): Flow<Busy> =>
      Order.implement({
        Ship,
        Pay: Order.task("Pay", () => Effect.as(Effect.andThen(work, down), done)).catchTag("Down", () => done)
      })
  },
  "constrained generic error, annotated by its constraint"() {
    const make = <E extends Busy>(work: Effect.Effect<number, E>): Flow<Busy> =>
      Order.implement({ Ship, Pay: () => Effect.as(work, done) })
  },
  "generic errors of a race"() {
    const make = <E>(work: Effect.Effect<number, E>): Flow<AllBranchesFailed<{ branch: "a"; error: E }>> =>
      Order.implement({ Ship, Pay: Order.split("Pay", { a: () => work }).join(Join.any, () => done) })
  },
  "errors of a generic child"() {
    const make = <C extends Workflow.AnyDefinition>(
      child: C,
      given: Workflow.Input<C>
    ): Flow<T.Failure<C>, T.ServiceOf<C>> =>
      Order.implement({
        Ship,
        Pay: Order.split("Pay", { a: Workflow.call(child, () => given) }).join(Join.all, () => done)
      })
  },
  "policy that removes the errors"() {
    const options = { policy: (step: T.Task<D, "*", never, Busy, never>) => step.orDie() }
    const a: Flow<never> = Order.implement({ Ship, Pay: failing }, options)
    const b: Flow<never> = Order.implement({ Ship, Pay: failing }, { policy: (step) => step.orDie() })
    const make = <O extends typeof options>(given: O): Flow<never> => Order.implement({ Ship, Pay: failing }, given)
  },
  "literal errors with generic fields"() {
    const a = <K extends string>(name: K): Flow<{ _tag: "Gone"; name: string }> =>
      Order.implement({ Ship, Pay: () => Effect.as(Effect.fail({ _tag: "Gone", name }), done) })
    const b = <K extends string>(name: K): Flow<`${K}Failed`> =>
      Order.implement({ Ship, Pay: () => Effect.as(Effect.fail(`${name}Failed`), done) })
    const c = <P>(detail: P): Flow<["gone", P]> =>
      Order.implement({ Ship, Pay: () => Effect.as(Effect.fail(["gone", detail]), done) })
  },
  "errors whose fields are inferred from too little"() {
    class Invalid<A> extends Data.TaggedError("Invalid")<{ value?: A }> {}
    const a: Flow<Invalid<string>> = Order.implement({ Ship, Pay: () => Effect.as(Effect.fail(new Invalid({})), done) })
    const b: Flow<{ [field: string]: "missing" }> = Order.implement({
      Ship,
      Pay: () => Effect.as(Effect.fail(flag ? { name: "missing" } : { city: "missing" }), done)
    })
  },
  "a hundred errors beside an async handler"() {
    type Digit = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9
    type Tagged<Tag> = Tag extends string ? Omit<Down, "_tag"> & { readonly _tag: Tag } : never
    type All = Tagged<`${Digit}${Digit}`>
    const make = (work: Effect.Effect<number, All>): Flow<All> =>
      Order.implement({ Pay: () => Effect.as(work, done), Ship: async () => (flag ? done : lost) })
  },
  "parameter that reads an interface as a dictionary, or names a part of the store"() {
    Order.implement({ Ship, Pay: (_: { run: globalThis.Record<string, unknown> }) => done })
    class Own extends Workflow.define("Own")
      .store({ count: Schema.Number, note: Schema.String })
      .state("Pay", Schema.Void, ["End"])
      .exit("End")
      .start("Pay") {}
    Own.implement({
      Pay: ({ to }: { store: T.Store<{ count: Schema.Number }>; to: T.Targets<typeof Own, "End"> }) => to.End()
    })
  },
  "activity with a default input"() {
    Workflow.activity(
      Effect.fn(function* (count = 1) {
        return count + 1
      }),
      Schema.Number
    )
  },
  "fallback in a generic factory"() {
    const make = <P, E>(schema: Schema.Codec<P>, work: Effect.Effect<P, E>) => {
      const Own = Workflow.define("Own")
        .state("Pay", schema, ["End"])
        .exit("End", schema)
        .exit("Lost")
        .fallback(["Lost"])
        .start("Pay")
      return Own.implement(
        { Pay: ({ payload, to }) => Effect.as(work, to.End(payload)) },
        { policy: (step) => step.catch(({ to }) => to.Lost()) }
      )
    }
  },
  "generic wrapper around Durable.once"() {
    const atomic = <C extends object, A>(work: (context: C) => Effect.Effect<A>) => Durable.once(work)
    const typed = <C extends object>(work: (context: C) => typeof fine): ((context: C) => unknown) => Durable.once(work)
    Order.task(
      "Pay",
      atomic(({ payload, to }) => Effect.succeed(to.Done(payload.cents)))
    )
  },
  "a branch that only one of two records has keeps its error"() {
    const either = Order.split("Pay", flag ? { z: () => 1, a: () => down } : { z: () => 1 })
    const workflow = Order.implement({ Ship, Pay: either.join(Join.all, () => done) })
    same<Workflow.Error<typeof workflow>, Down>(true)
  },
  "computed keys"() {
    const make = (signal: "Go" | "Stop", state: "Pay" | "Ship", tag: string) => {
      calm.on({ [signal]: ({ stay, to }) => (flag ? stay() : to.Done(1)) })
      failing.catchTags({ [tag]: ({ to }) => to.Done(1) })
      Order.implement({ ...{ Pay: calm, Ship }, [state]: ({ to }) => to.Done(1) })
    }
  },
  "merge, called without its definition"() {
    const { merge } = Order
    Order.implement(merge([{ Pay: calm }, { Ship }]))
    Order.merge<[{ Ship: typeof Ship }]>([{ Ship }])
  },
  "stubs mapped with Record.map"() {
    Testing.run(order, input, { stubs: Record.map({ Pay: () => done, Ship: () => lost }, (stub) => stub) })
    Testing.run(order, input, {
      stubs: Record.map({ Pay: Testing.stub(calm, () => done), Ship: Testing.stub(Ship, () => done) }, (stub) => stub)
    })
  },
  "table of stubs"() {
    for (const Pay of [() => done, Effect.fail(new Busy())]) Testing.run(order, input, { stubs: { Pay } })
  },
  "choice between cases for different signals"() {
    calm.on(flag ? { Go: () => done } : { Stop: () => done })
  },
  "one of two records has a branch's stub"() {
    Testing.branches(
      split.join(Join.all, () => done),
      flag ? { a: () => 1 } : {}
    )
  },
  "parameter that picks from its context"() {
    Order.implement({ Ship, Pay: (_: Pick<T.Context<D, "Pay">, "emit" | "run" | "store" | "to">) => done })
    Order.implement({ Ship, Pay: (_: { attempt: number; state: string; run: { id: string } }) => done })
  },
  "type of a definition's errors"() {
    const none: Effect.Effect<number, Workflow.Error<D>, Workflow.Services<D>> = fine
    const plain: Effect.Effect<number> = none
    same<Workflow.Error<D | typeof order>, Busy>(true)
  },
  "errors of a generic workflow"() {
    const run = <W extends Flow<Busy>>(error: Workflow.Error<W>): Busy => error
  }
}

/** These types are false, but the programs work. */
const harmlessTypes = {
  "another state's whole context"() {
    Order.implement({ Ship, Pay: ({ to }: T.Context<D, "Ship">) => to.Done(1) })
  },
  "more targets than the state has"() {
    Order.implement({ Ship, Pay: ({ to }: { to: T.Targets<D, "Done" | "Lost"> }) => to.Done(1) })
  },
  "annotation omits an error that blocks a durable run"() {
    class Own extends Workflow.durable("Own", { timeout: "1 day" })
      .state("Pay", Schema.Void, ["End"])
      .exit("End", Schema.Number)
      .start("Pay") {}
    const workflow: Workflow.Workflow<typeof Own, never, never> = Own.implement({
      Pay: ({ to }) => Effect.map(down, to.End)
    })
  },
  "split reassigned with a timeout"() {
    let s = Order.split("Pay", { a: () => busy })
    if (flag) s = s.policy({ a: (b) => b.timeout(1000) })
  },
  "the whole context of a state with a larger payload"() {
    class Own extends Workflow.define("Own")
      .state("Pay", Order.payload("Pay"), ["Ship", "End"])
      .state("Ship", Schema.Struct({ cents: Schema.Number, receipt: Schema.String }), ["Ship", "End"])
      .exit("End")
      .start("Pay") {}
    const next = ({ to }: T.Context<typeof Own, "Ship">) => (flag ? to.End() : to.Ship({ cents: 1, receipt: "" }))
    Own.implement({ Pay: next, Ship: next })
  },
  "the whole context of another version"() {
    NextOrder.handlers({ Pay: (_: T.Context<D, "Pay">) => nextDone })
    Order.handlers({ Pay: (_: T.Context<typeof Child, "Work">) => done })
    class Own extends Workflow.define("Order").state("Pay", Schema.String, ["Done"]).exit("Done").start("Pay") {}
    Order.handlers({ Pay: (_: T.Context<typeof Own, "Pay">) => done })
  },
  "parameter that omits readonly"() {
    class Own extends Workflow.define("Own")
      .state(
        "Pay",
        Schema.Struct({
          items: Schema.Array(Schema.String),
          tags: Schema.ReadonlySet(Schema.String),
          note: Schema.optional(Schema.String),
          at: Schema.Date
        }),
        ["End"]
      )
      .exit("End")
      .start("Pay") {}
    Own.implement({
      Pay: ({
        to
      }: {
        payload: { items: Array<string>; tags: Set<string>; note?: string; at: Date }
        to: T.Targets<typeof Own, "End">
      }) => to.End()
    })
  }
}
