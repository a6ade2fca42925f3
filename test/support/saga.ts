/**
 * Fixtures for rollback tests: a ledger of completed and undone steps, a trip booking, a workflow with branches between
 * two steps, and chains of any length.
 */
import { Cause, Effect, Exit, Schema } from "effect"
import { RunTimeout, Workflow } from "sluice"
import type { Handler, TaskUndoContext, Transitions } from "sluice/types"
import { causeOf, errorOf, succeedAfter } from "./runs.ts"

/** Records the completed steps and the undone steps, each in order. */
export class Ledger {
  readonly done: Array<string> = []
  readonly undone: Array<string> = []

  /** Records a completed step, and returns `value`. */
  complete<A>(what: string, value: A): A {
    this.done.push(what)
    return value
  }

  /** Returns a compensation that records the step as undone. */
  undo(what: string): Effect.Effect<void> {
    return Effect.sync(() => void this.undone.push(what))
  }

  /** The steps in the order in which a full rollback should undo them. */
  get reversed(): ReadonlyArray<string> {
    return this.done.toReversed()
  }
}

/** How a run ended, in a word. */
export const endingOf = <A, E>(exit: Exit.Exit<A, E>): string => {
  if (Exit.isSuccess(exit)) return "success"
  if (errorOf(exit) instanceof RunTimeout) return "timeout"
  const cause = causeOf(exit)
  if (Cause.hasInterruptsOnly(cause)) return "interrupt"
  return Cause.hasDies(cause) ? "die" : "fail"
}

/** Two bookings, and a third step that ends the run. */
export class Trip extends Workflow.define("Trip")
  .state("Flight", Schema.String, ["Hotel"])
  .state("Hotel", Schema.String, ["Car"])
  .state("Car", Schema.String, ["Booked", "Cancelled"])
  .exit("Booked", Schema.String)
  .exit("Cancelled", Schema.String, { rollback: true })
  .start("Flight") {}

/** The handler of the trip's last state. */
export type Car<E, R> = (
  context: Workflow.Context<typeof Trip, "Car">
) => Effect.Effect<Transitions<typeof Trip, "Car">, E, R>

/** The compensations for the two bookings of a trip. */
export interface Undos<R1, R2> {
  readonly flight: (context: TaskUndoContext<typeof Trip, "Flight">) => Effect.Effect<unknown, unknown, R1>
  readonly hotel: (context: TaskUndoContext<typeof Trip, "Hotel">) => Effect.Effect<unknown, unknown, R2>
}

const noRetries = { retry: { times: 0 } }

/**
 * Implements `Trip` with the given compensations, which are not retried. Booking the flight and the hotel takes 10
 * milliseconds each.
 */
export const trip = <E, R, R1, R2>({ flight, hotel }: Undos<R1, R2>, car: Car<E, R>) =>
  Trip.implement({
    Flight: Trip.task("Flight", ({ payload, to }) => succeedAfter(10, to.Hotel(`seat ${payload}`))).undo(
      flight,
      noRetries
    ),
    Hotel: Trip.task("Hotel", ({ to }) => succeedAfter(10, to.Car("room 7"))).undo(hotel, noRetries),
    Car: car
  })

/** Trip compensations that record themselves in the ledger. */
export const written = (ledger: Ledger): Undos<never, never> => ({
  flight: () => ledger.undo("flight"),
  hotel: () => ledger.undo("hotel")
})

/** A workflow with one state before its parallel `Work` state, and two alternative states after it. */
export class Round extends Workflow.define("Round")
  .state("Before", Schema.String, ["Work"])
  .state("Work", Schema.String, ["After", "Recovered"])
  .state("After", Schema.Unknown, ["Done"])
  .state("Recovered", Schema.Unknown, ["Done"])
  .exit("Done", Schema.Unknown)
  .start("Before") {}

/**
 * Implements `Round`. The first step's compensation is recorded in the ledger, and `end` runs in the state after
 * `Work`.
 */
export const round = <E, R, E2 = never>(
  ledger: Ledger,
  work: Handler<typeof Round, "Work", "After" | "Recovered", E, R>,
  end: Effect.Effect<void, E2> = Effect.void
) =>
  Round.implement({
    Before: Round.task("Before", ({ payload, to }) => to.Work(payload)).undo(() => ledger.undo("before")),
    Work: work,
    After: ({ payload, to }) => Effect.as(end, to.Done(payload)),
    Recovered: ({ payload, to }) => Effect.as(end, to.Done(payload))
  })

interface ChainContext {
  readonly to: Readonly<Record<string, ChainTarget>>
}

interface ChainTarget {
  (): unknown
  readonly after: (delay: string) => unknown
}

interface ChainTask {
  undo(undo: (context: { readonly result: unknown }) => unknown): ChainTask
}

interface ChainWorkflow {
  run(input: undefined, options: { readonly timeout?: string }): Effect.Effect<unknown, unknown>
}

interface ChainDefinition {
  task(state: string, run: (context: ChainContext) => unknown): ChainTask
  implement(handlers: Readonly<Record<string, unknown>>): ChainWorkflow
}

interface ChainBuilder {
  state(name: string, payload: unknown, targets: ReadonlyArray<string>): ChainBuilder
  exit(name: string, payload: unknown): ChainBuilder
  start(name: string): ChainDefinition
}

/** A style in which a handler can be written: as a plain function, an Effect or a generator. */
export interface Form {
  readonly name: string
  /** Returns the result of `choose` in this style. */
  readonly give: <A>(choose: () => A) => unknown
  /** Fails, dies or hangs like `effect`, in this style. */
  readonly end: (effect: Effect.Effect<never, string>) => unknown
}

/** Throws the defect of an Effect that has died, because throwing is the only way for a plain function to end badly. */
const thrown = (effect: Effect.Effect<never, string>): undefined => {
  if (Exit.isExit(effect) && Cause.hasDies(causeOf(effect))) throw Cause.squash(causeOf(effect))
}

/** The handler styles, in variants that finish immediately and variants that wait first. */
export const forms: ReadonlyArray<Form> = [
  { name: "plain", give: (choose) => choose(), end: (effect) => thrown(effect) ?? effect },
  { name: "finished Effect", give: (choose) => Effect.succeed(choose()), end: (effect) => effect },
  { name: "Effect", give: (choose) => Effect.sync(choose), end: (effect) => Effect.andThen(Effect.yieldNow, effect) },
  {
    name: "waiting Effect",
    give: (choose) => Effect.map(Effect.sleep(10), choose),
    end: (effect) => Effect.andThen(Effect.sleep(10), effect)
  },
  {
    name: "generator",
    *give(choose) {
      yield* Effect.void
      return choose()
    },
    *end(effect) {
      return yield* effect
    }
  },
  {
    name: "waiting generator",
    *give(choose) {
      yield* Effect.sleep(10)
      return choose()
    },
    *end(effect) {
      yield* Effect.sleep(10)
      return yield* effect
    }
  }
]

/**
 * Where a chain goes wrong: in a step, in the uncompensated state after the step, or during the step's delayed
 * transition.
 */
export interface Trouble {
  readonly where: "step" | "state after step" | "delay after step"
  readonly step: number
  readonly effect: Effect.Effect<never, string>
}

/**
 * Builds a workflow of `length` compensated steps, each followed by an uncompensated state. All handlers use the given
 * style.
 */
export const chain = (length: number, form: Form, trouble: Trouble, ledger: Ledger): ChainWorkflow => {
  const steps = Array.from({ length }, (_, index) => index + 1)
  const next = (step: number) => (step === length ? "Done" : `Step ${step + 1}`)
  // A definition that is built in a loop cannot be typed statically.
  const define = Workflow.define as unknown as (name: string) => ChainBuilder
  const Chain = steps
    .reduce(
      (table, step) =>
        table.state(`Step ${step}`, Schema.Void, [`After ${step}`]).state(`After ${step}`, Schema.Void, [next(step)]),
      define("Chain")
    )
    .exit("Done", Schema.Void)
    .start("Step 1")
  const isAt = (where: Trouble["where"], step: number) => trouble.where === where && trouble.step === step
  const stepOf = (step: number) => {
    const name = `Step ${step}`
    const target = `After ${step}`
    const go = ({ to }: ChainContext) => (isAt("delay after step", step) ? to[target]!.after("1 day") : to[target]!())
    return Chain.task(name, (context) =>
      isAt("step", step) ? form.end(trouble.effect) : form.give(() => ledger.complete(name, go(context)))
    ).undo(({ result }) => form.give(() => void ledger.undone.push(result ? name : `${name}, unfinished`)))
  }
  const stateAfter =
    (step: number) =>
    ({ to }: ChainContext) =>
      isAt("state after step", step) ? form.end(trouble.effect) : form.give(() => to[next(step)]!())
  return Chain.implement(
    Object.fromEntries(
      steps.flatMap((step) => [
        [`Step ${step}`, stepOf(step)],
        [`After ${step}`, stateAfter(step)]
      ])
    )
  )
}
