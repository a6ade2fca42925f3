/** An object in the store (a "row") is frozen, and keeps its identity. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Option, Schema, Stream } from "effect"
import { Join, type Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { z } from "zod"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { passing } from "../../../support/processes.ts"

interface Row {
  to: string
}

const Plain = Schema.Struct({ to: Schema.String })
const Zod = z.object({ to: z.string() })
class Payout extends Schema.Class<Payout>("Payout")({ to: Schema.String }) {}

/** One way to hold rows under a single store key. */
interface Form {
  readonly schema: unknown
  of(rows: Array<Row>): unknown
  rows(value: unknown): Array<Row>
  row?(row: Row): Row
}

const list = { of: (rows: Array<Row>) => rows, rows: (rows: Array<Row>) => rows }

const forms: Record<string, Form> = {
  "a list": { ...list, schema: Schema.Array(Plain) },
  "a frozen list of Zod": { ...list, schema: z.array(Zod.readonly()).readonly() },
  "a list with Dates": {
    ...list,
    schema: z.array(Zod.extend({ at: z.coerce.date() })),
    row: (row) => ({ ...row, at: new Date(0) })
  },
  "a list with URLs": {
    ...list,
    schema: Schema.Array(Schema.Struct({ ...Plain.fields, link: Schema.URLFromString })),
    row: (row) => ({ ...row, link: new URL("https://example.com") })
  },
  "a list of instances": { ...list, schema: Schema.Array(Payout), row: (row) => new Payout(row) },
  "a list in an object": {
    schema: z.object({ rows: z.array(Zod) }),
    of: (rows) => ({ rows }),
    rows: ({ rows }: { rows: Array<Row> }) => rows
  },
  "a list in an Option": {
    schema: Schema.Option(Schema.Array(Plain)),
    of: Option.some,
    rows: Option.getOrThrow<Array<Row>>
  },
  "a Set": { schema: Schema.ReadonlySet(Plain), of: (rows) => new Set(rows), rows: (rows: Set<Row>) => [...rows] },
  "a Map": {
    schema: Schema.ReadonlyMap(Schema.Int, Plain),
    of: (rows) => new Map(rows.entries()),
    rows: (rows: Map<number, Row>) => [...rows.values()]
  }
}

const payrollOf = (form: Form, isDurable: boolean) => {
  const due = form.of(["a", "b", "a"].map((to) => form.row?.({ to }) ?? { to }))
  class Payroll extends declare("Payroll", isDurable)
    .failure(Schema.String)
    .signal("Go", Schema.Void)
    // The cast is sound because only `form` inspects the value.
    .store({ due: form.schema as typeof Schema.Unknown }, { due })
    .state("Pay", Schema.Void, ["Report"])
    .state("Report", Schema.Void, ["Left"])
    .exit("Left", Schema.String)
    .start("Pay") {}
  const names = (value: unknown) =>
    form
      .rows(value)
      .map(({ to }) => to)
      .join()
  const Report = Payroll.task("Report", ({ store, to }) => Effect.map(store.get("due"), (due) => to.Left(names(due))))
  const leaves = (left: string, payroll: Workflow.Workflow<typeof Payroll, string, never>) =>
    Effect.gen(function* () {
      const run = yield* Payroll.fork()
      yield* Effect.ignore(Effect.delay(run.signal("Go"), "1 second"))
      expect((yield* Fiber.join(run.fiber)).payload).toBe(left)
    }).pipe(
      Effect.provide(isDurable ? Layer.provide(Durable.layer(payroll), MemoryJournal.layer) : inMemoryLayer(payroll)),
      passing
    )
  const without = (row: Row | undefined) => (value: unknown) => form.of(form.rows(value).filter((one) => one !== row))
  return { Payroll, Report, leaves, names, without }
}

describe.each(Object.entries(forms))("objects in a run's store (collection type: %s)", (_, form) => {
  const { rows } = form

  describe.each(["memory", "a journal"])("object identity (backend: %s)", (where) => {
    const { leaves, names, Payroll, Report, without } = payrollOf(form, where !== "memory")

    it.effect("removing an object from a stored collection does not replace the remaining objects with copies", () => {
      const Pay = Payroll.task("Pay", function* ({ store, to }) {
        const [first, second, third] = rows(yield* store.get("due"))
        expect(names(yield* store.update("due", without(first)))).toBe("b,a")
        expect(rows(yield* store.get("due")).indexOf(third!)).toBe(1)
        yield* store.set("due", without(third)(yield* store.get("due")))
        yield* store.update("due", without(second))
        return to.Report()
      })
      return leaves("", Payroll.implement({ Pay, Report }))
    })

    it.effect("repeated `store.get` calls return the same object references", () => {
      const Pay = Payroll.task("Pay", function* ({ store, to }) {
        for (const row of rows(yield* store.get("due"))) {
          for (let n = 0; n < 12; n++) expect(rows(yield* store.get("due"))[0]).toBe(row)
          yield* store.update("due", without(row))
        }
        return to.Report()
      })
      return leaves("", Payroll.implement({ Pay, Report }))
    })

    // A journal cannot store a class instance from the store as an item.
    if (where === "memory" || ![forms["a list of instances"], forms["a list with URLs"]].includes(form))
      it.effect("a `forEach` iterates over the original objects in the run's store, not over copies of them", () => {
        const Pay = Payroll.forEach(
          "Pay",
          ({ store }) => Stream.fromIterableEffect(Effect.map(store.get("due"), rows)),
          function* ({ index, item, store }) {
            expect(rows(yield* store.get("due"))).toContain(item)
            yield* store.update("due", without(item))
            yield* Effect.sleep(index === 2 ? "10 millis" : "2 seconds")
          },
          { name: ({ index }) => `row ${index}`, concurrency: 3 }
        )
          .journal(Schema.Void)
          .join(Join.all, ({ to }) => to.Report())
          .on({
            *Go({ stay, store }) {
              expect(names(yield* store.get("due"))).toBe(where === "memory" ? "" : "a,b")
              return stay()
            }
          })
        return leaves("", Payroll.implement({ Pay, Report }))
      })

    // The task has already updated the store, and is still executing when the signal arrives.
    it.effect("`store.get` and `store.update` give a signal handler the same object references", () => {
      const Pay = Payroll.task("Pay", function* ({ store, to }) {
        yield* store.update("due", without(rows(yield* store.get("due"))[0]))
        yield* Effect.sleep("2 seconds")
        return to.Report()
      }).on({
        *Go({ stay, store }) {
          yield* store.update("due", without(rows(yield* store.get("due")).at(-1)))
          return stay()
        }
      })
      return leaves("b", Payroll.implement({ Pay, Report }))
    })

    it.effect("changing a row throws, whichever call has returned it", () => {
      const Pay = Payroll.task("Pay", function* ({ store, to }) {
        const expectFrozen = (due: unknown) => {
          expect(() => Object.assign(rows(due)[0]!, { to: "x" })).toThrow(TypeError)
          return due
        }
        expectFrozen(yield* store.get("due"))
        expectFrozen(Option.getOrThrow(yield* store.getOption("due")))
        expectFrozen(yield* store.update("due", expectFrozen))
        yield* store.modify("due", (due) => [0, expectFrozen(due)])
        yield* store.set("due", form.of([form.row?.({ to: "c" }) ?? { to: "c" }]))
        expectFrozen(yield* store.get("due"))
        yield* store.remove("due")
        expectFrozen(yield* store.get("due"))
        return to.Report()
      })
      return leaves("a,b,a", Payroll.implement({ Pay, Report }))
    })

    it.effect("`store.update` does not affect a value that `store.get` returned earlier", () => {
      const Pay = Payroll.task("Pay", function* ({ store, to }) {
        const before = yield* store.get("due")
        const after = yield* store.update("due", (due) => form.of(rows(due).slice(1)))
        expect([names(before), names(after)]).toEqual(["a,b,a", "b,a"])
        return to.Report()
      })
      return leaves("b,a", Payroll.implement({ Pay, Report }))
    })
  })
})

it.effect("in a durable run, `store.get` returns a copy of the array that was passed to `store.set`", () => {
  const { leaves, Payroll, Report } = payrollOf(forms["a list"]!, true)
  const shared = { to: "x" }
  const Pay = Payroll.task("Pay", function* ({ store, to }) {
    yield* store.set("due", [shared])
    const due = yield* store.get("due")
    expect(due).not.toContain(shared)
    expect(yield* store.get("due")).not.toBe(due)
    return to.Report()
  })
  return leaves("x", Payroll.implement({ Pay, Report }))
})
