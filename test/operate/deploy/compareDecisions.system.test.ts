/**
 * Replays the decisions of past runs with changed code, to find runs that would now take a different transition. The
 * runs are stored in SQLite and in PostgreSQL.
 */
import { DateTime, Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { describe, expect, it } from "vitest"
import { PartsKey } from "../../../src/core/builder/Implementation.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { compareDecisions } from "../../../src/operate/deploy/compareDecisions.ts"
import { sqliteJournal } from "../../durable/kinds.ts"
import { postgresJournal, serverOfTests } from "../../durable/postgres.ts"

const Sorted = Schema.Struct({ cents: Schema.Int, shelf: Schema.String })

class Order extends Workflow.define("Order")
  .store({ limit: Schema.Int }, { limit: 500 })
  .signal("Approval", Schema.Struct({ upTo: Schema.Int }))
  .state("Check", Schema.Struct({ cents: Schema.Int, score: Schema.Finite }), ["Sort", "Declined"])
  .state("Sort", Sorted, ["Approve", "Charge"])
  .state("Approve", Sorted, ["Charge", "Declined"])
  .state("Charge", Sorted, ["Count"])
  .state("Count", Sorted, ["Shipped"])
  .exit("Shipped", Schema.Int)
  .exit("Declined", Schema.String)
  .start("Check") {}

interface Rules {
  readonly fraud?: number
  readonly grace?: number
  readonly patience?: "1 hour" | DateTime.DateTime
  readonly luck?: () => number
}

const done: Array<string> = []
const doing = <A>(what: string, value: A) =>
  Effect.as(
    Effect.sync(() => done.push(what)),
    value
  )

const make = ({ fraud = 0.9, grace = 0, luck = () => 0, patience = "1 hour" }: Rules = {}) =>
  Order.implement({
    Check: Order.split("Check", {
      fraud: ({ payload }) => doing("asks for the score", payload.score),
      shelf: ({ run }) => doing("holds", run.id)
    })
      .journal({ fraud: Schema.Finite, shelf: Schema.String })
      .join(Join.all, ({ payload: { cents }, results, to }) =>
        results.fraud + luck() > fraud ? to.Declined("fraud") : to.Sort({ cents, shelf: results.shelf })
      ),
    *Sort({ payload, store, to }) {
      return payload.cents > (yield* store.get("limit")) ? to.Approve(payload) : to.Charge(payload)
    },
    Approve: Order.wait("Approve", {
      Approval: ({ payload, signal, stay, to }) => {
        if (signal.upTo === 0) return stay()
        return signal.upTo + grace >= payload.cents ? to.Charge(payload) : to.Declined("too much")
      }
    }).after(patience, ({ to }) => to.Declined("nobody approved it")),
    Charge: ({ payload, to }) => Effect.map(doing("charges", payload), to.Count),
    Count: Order.forEach(
      "Count",
      ({ payload }) => Array.from({ length: payload.cents % 3 }, (_, n) => n),
      ({ item }) => doing("counts", item)
    )
      .journal(Schema.Int)
      .join(Join.all, ({ results, to }) => to.Shipped(results.length))
  })

const server = serverOfTests()

describe.each([
  ["in SQLite", sqliteJournal],
  ["in PostgreSQL", postgresJournal(() => server().url)]
])("replaying past runs with new code (journal: %s)", (_, journals) => {
  /** Runs thirty orders to their end, then passes `use` a function that replays their decisions with changed code. */
  const comparing = <A>(
    use: (compare: (rules?: Rules) => ReturnType<typeof compareDecisions>) => Effect.Effect<A, unknown>
  ) =>
    Effect.gen(function* () {
      const journal = yield* yield* journals
      const layer = Layer.provide(Durable.layer(make()), Layer.succeed(Journal)(journal))
      yield* Effect.forEach(
        Array.from({ length: 30 }, (_, n) => n),
        Effect.fnUntraced(function* (n) {
          yield* Durable.start(Order, { cents: n * 30, score: (n % 10) / 10 + 0.01 }, { id: `o-${n}` })
          // Only orders that wait for approval handle these signals, and they decline the first one.
          for (const upTo of [0, 750]) yield* Effect.ignore(Order.signal(`o-${n}`, "Approval", { upTo }))
          yield* Durable.wait(Order, `o-${n}`)
        }),
        { concurrency: "unbounded" }
      ).pipe(Effect.provide(layer))
      done.length = 0
      const compare = (rules?: Rules) => {
        const { graph, [PartsKey]: parts } = make(rules) as never as {
          readonly graph: never
          readonly [PartsKey]: { readonly specs: never }
        }
        return compareDecisions(journal, { graph, migrations: [], specs: parts.specs }, 1000)
      }
      const given = yield* use(compare)
      expect(done).toEqual([])
      return given
    }).pipe(Effect.scoped, Effect.runPromise)

  it("no differences are found if the code is unchanged", async () => {
    const { replayed: asked, differences, notReplayable: notAsked, runs } = await comparing((compare) => compare())
    expect({ runs, differences }).toEqual({ runs: 30, differences: [] })
    // Three orders were declined for fraud, and three of the eleven that had to be approved.
    expect(Object.fromEntries(asked)).toEqual({ Check: 30, Sort: 27, Approve: 11, Count: 24 })
    expect(Object.fromEntries(notAsked)).toEqual({ Charge: 24 })
  })

  it("the comparison lists the runs that would take a different transition with the new code", async () => {
    const { found, moved, patient } = await comparing((compare) =>
      Effect.all({
        found: compare({ fraud: 0.8 }),
        moved: compare({ grace: 200 }),
        patient: compare({ patience: DateTime.makeUnsafe(0) })
      })
    )
    expect(
      found.differences.map(
        ({ newTarget: is, runId, state, oldTarget: was }) => `${runId}: ${state} to ${is}, not ${was}`
      )
    ).toEqual([
      "o-28: Check to Declined, not Sort",
      "o-18: Check to Declined, not Sort",
      "o-8: Check to Declined, not Sort"
    ])
    expect(moved.differences.map(({ newTarget: is, runId, oldTarget: was }) => `${runId}: ${is}, not ${was}`)).toEqual([
      "o-28: Charge, not Declined",
      "o-27: Charge, not Declined",
      "o-26: Charge, not Declined"
    ])
    expect(new Set(patient.differences.map(({ newTarget: is, newPayload: now }) => `${is}: ${now}`))).toEqual(
      new Set(['Declined: "nobody approved it"'])
    )
  })

  it("a state is reported as nondeterministic, not as changed, if replaying it twice gives different results", async () => {
    let n = 0
    const { differences, nondeterministic: random } = await comparing((compare) => compare({ luck: () => n++ % 2 }))
    expect({ differences, random: [...random] }).toEqual({ differences: [], random: ["Check"] })
  })
})
