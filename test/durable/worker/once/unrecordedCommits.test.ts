/**
 * A process dies just after `Durable.once` has committed a debit, and the next release never repeats the step: the run is
 * cancelled, or a migration moves it. The debit must be refunded, or else be left to an operator.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import type { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { abruptly, boot, playWith, type World } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { keepUp } from "../../../support/processes.ts"
import { book, Ledger } from "./ledger.ts"

const define = (version: number, amount: Schema.Codec<number> = Schema.Finite) =>
  Workflow.durable("Transfer", { version: untyped<1>(version), timeout: Infinity })
    .failure(Schema.Unknown)
    .signal("Go")
    .state("Open", Schema.Void, ["Debit", "Hold"])
    .state("Debit", Schema.Void, ["Sent", "Kept"])
    .state("Hold", Schema.Void, ["Kept"])
    .state("Sent", amount, ["Kept"])
    .exit("Kept")
    .start("Open")

const [V1, V2] = [define(1), define(2)]
const playTransfer = playWith(Durable.client(V1))

type Context = Pick<Workflow.Context<typeof V1, "Debit">, "to">
type Debit = Handler<typeof V1, "Debit", "Sent" | "Kept", unknown, SqlClient.SqlClient>

const debit = Durable.once(({ to }: Context) => Effect.as(book("debit"), to.Sent(5)))
const credit = ({ result }: { readonly result: { readonly _tag: string; readonly payload: unknown } | undefined }) =>
  result?._tag === "Sent" ? book(`credit ${result.payload}`) : Effect.void
const immediately = { grace: 0 }
const endless = (Transfer: typeof V1) => Transfer.task("Debit", ({ to }) => Effect.as(Effect.never, to.Kept()))

const forms = {
  "a task": (Transfer) => Transfer.task("Debit", debit).undo(credit, immediately),
  "a task with code around its `once`": (Transfer) =>
    Transfer.task("Debit", (context) => Effect.tap(debit(context), Effect.void)).undo(credit, immediately),
  "a timer's handler": (Transfer) => endless(Transfer).after("1 second", debit).undo(credit, immediately),
  "a signal handler": (Transfer) => endless(Transfer).on({ Go: debit }).undo(credit, immediately),
  "a wait's handler": (Transfer) => Transfer.wait("Debit", { Go: debit }).undo(credit, immediately),
  "a handler that stays": (Transfer) =>
    endless(Transfer)
      .on({ Go: Durable.once(({ stay }) => Effect.as(book("debit"), stay())) })
      .after("1 hour", debit)
      .undo(credit, immediately),
  "a task without a compensation": (Transfer) => Transfer.task("Debit", debit),
  "a task whose undo ignores its result": (Transfer) =>
    Transfer.task("Debit", debit).undo(() => book("credit if debited"), immediately)
} satisfies Record<string, (Transfer: typeof V1) => Debit>

type Form = keyof typeof forms

const workersOf = (Transfer: typeof V1, form: Form, ledger: Ledger, cases?: object) =>
  Layer.provide(
    Durable.layer(
      Transfer.implement({
        Open: Transfer.task("Open", ({ to }) => (Transfer === V1 ? to.Debit() : to.Hold())),
        Debit: untyped<Debit>(forms[form](Transfer)),
        Hold: ({ to }) => to.Kept(),
        Sent: ({ to }) => to.Kept()
      }),
      { ...abruptly, migrations: untyped<[]>(cases ? [{ from: V1.graph, to: V2.graph, cases }] : []) }
    ),
    ledger.layer
  )

const crashAfterDebit = ({ memory }: World, form: Form) =>
  Effect.gen(function* () {
    const ledger = new Ledger()
    const hasDebited = () => ledger.booked.length > 0
    const untilDebit = Effect.suspend(() => (hasDebited() ? Effect.never : Effect.succeed(workersOf(V1, form, ledger))))
    yield* Effect.all([Durable.start(V1, undefined, { id: "t" }), V1.signal("t", "Go")])
    const serving = keepUp(memory, Layer.unwrap(untilDebit), undefined, ({ call }) => call === "commit" && hasDebited())
    yield* Effect.scoped(Effect.andThen(serving, Effect.sleep(5000)))
    expect([(yield* Durable.get(V1, "t")).state, ledger.booked]).toEqual(["Debit", ["debit"]])
    return ledger
  })

/** The run's status, the states that it has yet to undo, and what was booked after the debit. */
const outcomeOf = (ledger: Ledger) =>
  Effect.gen(function* () {
    const { status } = yield* Effect.delay(Durable.get(V1, "t"), "15 seconds")
    return [status, ...(yield* Durable.toUndo(V1, "t")).map(({ state }) => state), ...ledger.booked.slice(1)].join(", ")
  })

const moveTo = (place: string) => ({ states: { Debit: () => ({ _tag: place, payload: undefined }) } })
const inCents = (convert: (euros: number) => number) => ({
  states: { Sent: ({ payload }: { payload: number }) => ({ _tag: "Sent", payload: convert(payload) }) }
})

it.live.each<[Form, string, string]>([
  ["a task", "Hold", "done, credit 5"],
  ["a signal handler", "Hold", "done, credit 5"],
  ["a wait's handler", "Hold", "done, credit 5"],
  ["a handler that stays", "Hold", "done"],
  ["a task without a compensation", "Hold", "done"],
  ["a task whose undo ignores its result", "Hold", "done, credit if debited"],
  ["a task", "Kept", "blocked, Debit"],
  ["a signal handler", "Kept", "blocked, Debit"],
  ["a handler that stays", "Kept", "blocked, Debit"],
  ["a task without a compensation", "Kept", "done"]
])("after a debit by %s, a migration to %s ends as: %s", ([form, place, outcome]) =>
  playTransfer(function* (world) {
    const ledger = yield* crashAfterDebit(world, form)
    yield* boot(workersOf(V2, form, ledger, moveTo(place)))
    expect(yield* outcomeOf(ledger)).toBe(outcome)
  })
)

it.live.each<[string, Form, typeof V1, object | undefined, string]>([
  ["nothing", "a task whose undo ignores its result", V1, undefined, "cancelled, credit if debited"],
  ["nothing", "a task with code around its `once`", V1, undefined, "cancelled, credit 5"],
  ["nothing", "a timer's handler", V1, undefined, "cancelled, credit 5"],
  ["nothing", "a handler that stays", V1, undefined, "cancelled"],
  ["euros to cents", "a task", V2, inCents((euros) => euros * 100), "cancelled, credit 500"],
  ["euros with a bug", "a task", V2, inCents(() => JSON.parse("?")), "failed, Debit"],
  ["the minimum amount", "a task", define(1, Schema.Finite.check(Schema.isGreaterThan(9))), undefined, "failed, Debit"]
])("after a deploy that changes %s, cancelling a debit by %s refunds the right amount or nothing", (row) =>
  playTransfer(function* (world) {
    const [, form, Transfer, cases, outcome] = row
    const ledger = yield* crashAfterDebit(world, form)
    yield* Effect.andThen(Durable.cancel(V1, "t"), boot(workersOf(Transfer, form, ledger, cases)))
    expect(yield* outcomeOf(ledger)).toBe(outcome)
  })
)

it.live.each<[string, Form, string]>([
  ["a compensation", "a task", "cancelled, credit 5"],
  ["a compensation that ignores the result", "a task whose undo ignores its result", "cancelled, credit if debited"]
])("a debit is refunded once by %s that a deploy has added since the crash", ([, form, outcome]) =>
  playTransfer(function* (world) {
    const ledger = yield* crashAfterDebit(world, "a task without a compensation")
    yield* Effect.andThen(Durable.cancel(V1, "t"), boot(workersOf(V1, form, ledger)))
    expect(yield* outcomeOf(ledger)).toBe(outcome)
  })
)

it.live.each([
  ["moved", false, "done, credit 5"],
  ["moved", true, "done, credit 5"],
  ["cancelled", false, "cancelled, credit 5"],
  ["cancelled", true, "cancelled, credit 5"]
] as const)(
  "a %s run waits for its database, and then refunds (restart in the outage: %s)",
  ([act, restarts, outcome]) =>
    playTransfer(function* (world) {
      const ledger = yield* crashAfterDebit(world, "a task")
      const workers =
        act === "moved" ? workersOf(V2, "a task", ledger, moveTo("Hold")) : workersOf(V1, "a task", ledger)
      if (act === "cancelled") yield* Durable.cancel(V1, "t")
      ledger.break("before", /./, Infinity)
      const stop = yield* boot(workers)
      expect(yield* outcomeOf(ledger)).toBe("running, Debit")
      expect(world.warnings).toEqual([expect.stringContaining("is waiting for its database")])
      if (restarts) yield* stop
      ledger.disturb = () => undefined
      if (restarts) yield* boot(workers)
      expect(yield* outcomeOf(ledger)).toBe(outcome)
    })
)

it.live.each([
  ["lists the debit in `toUndo`", 0, "cancelled, Debit"],
  ["does not wait for a database that is down", Infinity, "cancelled, Debit"]
] as const)("terminating the run %s", ([, failures, outcome]) =>
  playTransfer(function* (world) {
    const ledger = yield* crashAfterDebit(world, "a task")
    ledger.break("before", /./, failures)
    yield* Effect.andThen(Durable.cancel(V1, "t", { compensate: false }), boot(workersOf(V1, "a task", ledger)))
    expect(yield* outcomeOf(ledger)).toBe(outcome)
  })
)

it.live("a moved run finds its debit although the first query fails", () =>
  playTransfer(function* (world) {
    const ledger = yield* crashAfterDebit(world, "a task")
    ledger.break("before", /sluice_once/)
    yield* boot(workersOf(V2, "a task", ledger, moveTo("Hold")))
    expect(yield* outcomeOf(ledger)).toBe("done, credit 5")
    expect(world.warnings).not.toContainEqual(expect.stringContaining("is waiting for its database"))
  })
)

it.live("a moved run finds the debit that a step committed under the key of an earlier visit", () =>
  playTransfer(function* (world) {
    const failing = V1.implement({
      Open: V1.task("Open", ({ run, to }) => (run.id === "t" ? to.Debit() : to.Hold())),
      Debit: untyped<Debit>(
        V1.task("Debit", ({ run, to }) => Effect.as(Effect.fail(run.idempotencyKey), to.Kept())).undo(
          credit,
          immediately
        )
      ),
      Hold: ({ to }) => to.Kept(),
      Sent: ({ to }) => to.Kept()
    })
    const running = Effect.andThen(Durable.start(V1, undefined, { id: "t" }), Effect.sleep(2000))
    yield* Effect.all([
      Effect.scoped(Effect.andThen(boot(Layer.provide(Durable.layer(failing), new Ledger().layer)), running)),
      Durable.retry(V1, "t")
    ])
    const ledger = yield* crashAfterDebit(world, "a task")
    yield* boot(workersOf(V2, "a task", ledger, moveTo("Hold")))
    expect(yield* outcomeOf(ledger)).toBe("done, credit 5")
  })
)

it.live("a migration that throws blocks a crashed run, and its debit is refunded once the migration is mended", () =>
  playTransfer(function* (world) {
    const ledger = yield* crashAfterDebit(world, "a task")
    const stop = yield* boot(workersOf(V2, "a task", ledger, { states: { Debit: () => JSON.parse("?") } }))
    expect(yield* outcomeOf(ledger)).toBe("blocked, Debit")
    yield* Effect.andThen(stop, boot(workersOf(V2, "a task", ledger, moveTo("Hold"))))
    expect(yield* outcomeOf(ledger)).toBe("done, credit 5")
  })
)
