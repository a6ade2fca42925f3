/** The types of phases: their contexts, the handlers that `Workflow.phase` returns, and `isIn` and `outside`. */
import { Context, Data, Effect, Schema } from "effect"
import { type CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Runs } from "sluice/promise"
import * as Testing from "sluice/testing"
import type { AnyState, PhaseName, PhaseState, RunFilter, StateName, TargetName } from "sluice/types"
import { expectError, expectType } from "tsd"

class Down extends Data.TaggedError("Down") {}
class Broke extends Data.TaggedError("Broke") {}
class Bank extends Context.Service<Bank, { readonly quote: Effect.Effect<number, Down | Broke> }>()("Bank") {}
class Mail extends Context.Service<Mail, { readonly send: Effect.Effect<void> }>()("Mail") {}

declare const valueOf: <T>() => T

class Cart extends Workflow.define("Cart")
  .signals({ Next: {}, Cancel: { payload: Schema.String }, Where: { reply: Schema.String } })
  .places({
    Fill: { payload: Schema.Date, to: { Quote: true } },
    Quote: { payload: Schema.String, to: { Charge: true } },
    Charge: { payload: Schema.Int, to: { Paid: true } },
    Paid: {},
    Dropped: { payload: Schema.String }
  })
  .phase("Open", ["Fill", "Quote"], ["Dropped"])
  .phase("Unpaid", ["Open", "Charge"])
  .start("Fill") {}

// A phase is not a state. Its states include those of inner phases, and only they gain its targets.
expectType<"Fill" | "Quote" | "Charge">(valueOf<StateName<typeof Cart>>())
expectType<"Open" | "Unpaid">(valueOf<PhaseName<typeof Cart>>())
expectType<"Fill" | "Quote" | "Charge">(valueOf<PhaseState<typeof Cart, "Unpaid">>())
expectType<"Quote" | "Dropped">(valueOf<TargetName<typeof Cart, "Fill">>())
expectType<"Paid">(valueOf<TargetName<typeof Cart, "Charge">>())
expectType<Date>(valueOf<Workflow.Payload<typeof Cart, "Fill">>())

// The context of a phase has the union of its states and of their payloads, and only the phase's targets.
declare const context: Workflow.Context<typeof Cart, "Open">
expectType<"Fill" | "Quote">(context.state)
expectType<Date | string>(context.payload)
expectType<"Dropped">(valueOf<keyof typeof context.to>())

const Fill = Cart.wait("Fill", { Next: ({ to }) => to.Quote("lamp") })

// The policy sees the errors of all members. The workflow has those that it leaves, and the services of both.
const open = Workflow.phase(
  Cart,
  "Open",
  {
    Fill,
    *Quote({ payload, to }) {
      expectType<string>(payload)
      return to.Charge(yield* Bank.use((bank) => bank.quote))
    }
  },
  (step) =>
    step
      .catchTag("Down", function* ({ error, to }) {
        expectType<Down>(error)
        yield* Mail.use((mail) => mail.send)
        return to.Dropped("down")
      })
      .on({ Cancel: ({ signal, to }) => to.Dropped(signal), Where: ({ state, stay }) => stay(state) })
)
const Charge = Cart.task("Charge", ({ to }) => to.Paid())
const cart = Cart.implement({ ...open, Charge })
expectType<Broke>(valueOf<Workflow.Error<typeof cart>>())
expectType<Bank | Mail>(valueOf<Workflow.Services<typeof cart>>())

// An outer phase sees only the errors that an inner one leaves, and cannot catch the failure of an undo.
const undoable = Cart.implement(
  Workflow.phase(Cart, "Unpaid", { ...open, Charge: Charge.undo(() => {}) }, (step) =>
    step.catch(({ error }) => {
      expectType<Broke>(error)
      return Effect.die(error)
    })
  )
)
expectType<CompensationFailed>(valueOf<Workflow.Error<typeof undoable>>())

// A stub for a member may fail as its work does, even if the phase catches the error.
Testing.stub(open.Quote, Effect.fail(new Down()))
expectError(Testing.stub(open.Fill, Effect.fail(new Down())))

const split = Cart.split("Quote", { price: () => 1 }).join(Join.all, ({ results, to }) => to.Charge(results.price))
const { Quote } = Workflow.phase(Cart, "Open", { Fill, Quote: split }, (step) => step.catch(({ to }) => to.Dropped("")))
Testing.branches(Quote, { price: () => 2 })
expectError(Testing.branches(Quote, { price: () => "two" }))

// A forgotten member, a wrong name, an undeclared target and a duration.
const drop = ({ to }: Workflow.Context<typeof Cart, "Open">) => to.Dropped("")
expectError(Workflow.phase(Cart, "Open", { Fill }, (step) => step.catch(drop)))
expectError(Workflow.phase(Cart, "Fill", { Fill }, (step) => step))
expectError(Workflow.phase(Cart, "Open", { Fill, Quote: split }, (step) => step.catch(({ to }) => to.Paid())))
expectError(Workflow.phase(Cart, "Open", { Fill, Quote: split }, (step) => step.after("1 hour", drop)))

// `isIn` narrows a snapshot in both branches, a durable run, and any other value with a `state`.
const { isIn, outside } = Workflow.outline(Cart)
declare const snapshot: Workflow.Snapshot<typeof Cart>
if (isIn(snapshot, "Open")) expectType<Date | string>(snapshot.payload)
else expectType<"Charge" | "Paid" | "Dropped">(snapshot.state)

declare const run: Awaited<ReturnType<Runs<typeof Cart>["get"]>>
if (isIn(run, "Open")) expectType<"Fill" | "Quote">(run.state)

declare const row: { readonly id: string; readonly state: StateName<typeof Cart> }
if (isIn(row, "Open")) expectType<"Fill" | "Quote">(row.state)

expectType<ReadonlyArray<"Charge">>(outside("Open"))
Cart.implement({ ...open, Charge }, { hold: { Fill: { until: outside("Open") } } })

// A fake of `Durable.list` need not know that the filter accepts phases.
export const fakeList: typeof Durable.list<typeof Cart> = (definition, filter?: RunFilter<typeof Cart>) =>
  Durable.list(definition, filter)

// A definition without phases has no further names, and generic code still sees the name of its state.
class Plain extends Workflow.define("Plain").state("Charge", Schema.Int, ["Done"]).exit("Done").start("Charge") {}
expectType<"Charge" | "*">(valueOf<AnyState<typeof Plain>>())
export const stateOf = <D extends typeof Plain | typeof Cart>({ state }: Workflow.Context<D, "Charge">): "Charge" =>
  state
export const nameOf = <D extends Workflow.AnyDefinition, N extends StateName<D>>({
  state
}: Workflow.Context<D, N>): StateName<D> => state
