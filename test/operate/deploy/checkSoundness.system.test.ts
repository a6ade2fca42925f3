/**
 * Applies random changes to a definition. Whenever a pre-deploy check says that all runs can continue, real runs
 * started by the old code must be able to finish and to roll back.
 */
import { expect, it } from "@effect/vitest"
import { Array, Duration, Effect, Layer, Logger, Random, Record, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join } from "sluice"
import * as Durable from "sluice/durable"
import { afterAll } from "vitest"
import { PartsKey, type WorkflowParts } from "../../../src/core/builder/Implementation.ts"
import type { HasGraph } from "../../../src/core/graph/Graph.ts"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { checkRuns } from "../../../src/durable/versions/checkRuns.ts"
import * as platform from "../../../src/operate/cli/platform.ts"
import { loadPublishedCode } from "../../../src/operate/cli/publishedFile.ts"
import { compareDefinition } from "../../../src/operate/deploy/compareDefinition.ts"
import { toPublished, writeDefinitions } from "../../../src/operate/deploy/publishedDefinitions.ts"
import { isLong } from "../../support/long.ts"
import { durable, untyped } from "../../support/loose.ts"
import { makeShop, removeShops } from "./shop.ts"

afterAll(removeShops)

const { Int, NullOr, String: Text, Struct, Tuple, optionalKey } = Schema

/**
 * Schemas with two stored values each, which the check never sees. Most changes pick another schema from the same
 * family.
 */
const families: ReadonlyArray<ReadonlyArray<readonly [Schema.Top, unknown, unknown]>> = [
  [
    [Text, "next week", "x".repeat(300)],
    [NullOr(Text), null, "a"],
    [Text.check(Schema.isMaxLength(200)), "", "x".repeat(200)],
    [Schema.Literals(["a", "b"]), "a", "b"],
    [Schema.DateTimeUtcFromString, "2020-01-01T00:00:00.000Z", "1970-01-01T00:00:00.000Z"],
    [Schema.FiniteFromString, "1.5", "-1"],
    [Schema.URLFromString, "https://example.com/", "mailto:a@example.com"]
  ],
  [
    [Int, -1, 1_000_000],
    [Schema.Finite, 0.5, 1],
    [Int.check(Schema.isGreaterThan(0)), 1, 99],
    [Schema.Union([Int, Text]), 1, "1"],
    [Schema.Union([Int, Schema.Finite], { mode: "oneOf" }), 0.5, -1.5]
  ],
  [
    [Tuple([Int, optionalKey(Text)]), [1], [1, "a"]],
    [Tuple([Int, Text]), [1, ""], [1, "a"]],
    [Schema.Array(Int), [], [1, 2, 3]],
    [Schema.NonEmptyArray(Int), [1], [1, 2]],
    [Schema.Array(Schema.Union([Int, Text])), [], ["a", 1, 2]]
  ],
  [
    [Struct({ a: NullOr(Text), b: NullOr(Text) }), { a: null, b: null }, { a: "", b: "" }],
    [Struct({ a: NullOr(Text), b: Text }), { a: null, b: "" }, { a: "", b: "b" }],
    [Struct({ a: NullOr(Text), b: optionalKey(Text) }), { a: null }, { a: "", b: "b" }],
    [Struct({ a: NullOr(Text) }), { a: null }, { a: "" }],
    [Schema.Record(Text, NullOr(Text)), {}, { b: null }]
  ]
]

type Kind = (typeof families)[number][number]

const slots = ["start", "book", "wait", "signal", "cell", "branch", "exit"] as const

/** A workflow that charges, books in two branches, and waits for a signal. */
interface Model {
  readonly version: number
  readonly kinds: Readonly<Record<(typeof slots)[number], Kind>>
  readonly names: Readonly<Record<"start" | "book" | "wait" | "signal" | "branch", string>>
  readonly undoes: Readonly<Record<"step" | "branch", boolean>>
}

const pick = <A>(all: ReadonlyArray<A>) => Effect.map(Random.nextIntBetween(0, all.length - 1), (n) => all[n]!)

const randomModel = Effect.gen(function* () {
  const kinds = yield* Effect.all(Record.fromIterableWith(slots, (slot) => [slot, pick(families.flat())]))
  const names = { start: "Charge", book: "Book", wait: "Wait", signal: "Go", branch: "hotel" }
  return { version: 1, kinds, names, undoes: { step: true, branch: true } } as Model
})

const changed = Effect.fnUntraced(function* (model: Model) {
  const { kinds, names, undoes } = model
  const change = yield* Random.next
  if (change < 0.15) return { ...model, undoes: { ...undoes, [yield* pick(Record.keys(undoes))]: false } }
  const named = yield* pick(Record.keys(names))
  if (change < 0.35) return { ...model, names: { ...names, [named]: `${names[named]}2` } }
  const slot = yield* pick(slots)
  return { ...model, kinds: { ...kinds, [slot]: yield* pick(families.find((all) => all.includes(kinds[slot]))!) } }
})

/**
 * Returns the value that a run uses for a slot. The run's id encodes the state in which it waits, which values it uses,
 * and how it ends.
 */
const valueIn = ({ kinds }: Model, slot: (typeof slots)[number], id: string): unknown =>
  textCodec(kinds[slot][0]).decode(JSON.stringify(kinds[slot][id.includes("first") ? 1 : 2]))

const stands = ["start", "book", "wait", "signal"] as const

const ids = stands.flatMap((stand) =>
  ["first", "second"].flatMap((values) => ["continues", "cancelled"].map((end) => `${stand} ${values} ${end}`))
)

interface Context {
  readonly run: { readonly id: string }
  readonly to: Readonly<Record<string, (payload: unknown) => unknown>>
  readonly store: { readonly set: (key: string, value: unknown) => Effect.Effect<void> }
}

const programOf = (model: Model, isOld: boolean, undone: Array<string> = []) => {
  const { kinds, names, undoes, version } = model
  const definition = durable("Trip", { version })
    .failure(CompensationFailed)
    .signal(names.signal, kinds.signal[0])
    .store({ note: kinds.cell[0] })
    .state(names.start, kinds.start[0], [names.book])
    .state(names.book, kinds.book[0], [names.wait])
    .state(names.wait, kinds.wait[0], ["Done"])
    .exit("Done", kinds.exit[0])
    .start(names.start)
  const stand = ({ run }: Context, at: string) => (isOld && run.id.startsWith(at) ? Effect.never : Effect.void)
  const undo =
    (what: string) =>
    ({ result, run }: Context & { readonly result: unknown }) =>
      void undone.push(`${run.id}: ${what === "step" && result === undefined ? "unfinished" : what}`)
  const go = (target: string, slot: (typeof slots)[number]) => (context: Context) =>
    context.to[target]!(valueIn(model, slot, context.run.id))
  const charge = definition.task(names.start, (context: Context) =>
    stand(context, "start").pipe(
      Effect.andThen(context.store.set("note", valueIn(model, "cell", context.run.id))),
      Effect.map(() => go(names.book, "book")(context))
    )
  )
  const split = definition
    .split(names.book, {
      [names.branch]: ({ run }: Context) => Effect.succeed(valueIn(model, "branch", run.id)),
      slow: (context: Context) => stand(context, "book")
    })
    .journal({ [names.branch]: kinds.branch[0] })
  const book = (undoes.branch ? split.undo({ [names.branch]: undo("branch") }, { grace: 0 }) : split).join(
    Join.all,
    go(names.wait, "wait")
  )

  const workflow = definition.implement({
    [names.start]: undoes.step ? charge.undo(undo("step"), { grace: 0 }) : charge,
    [names.book]: book,
    [names.wait]: definition.wait(names.wait, { [names.signal]: go("Done", "exit") })
  })
  const { graph, [PartsKey]: parts } = untyped<HasGraph & { readonly [PartsKey]: WorkflowParts }>(workflow)
  return { definition, workflow, served: { graph, specs: parts.specs } }
}

const send = (model: Model, definition: never, id: string) =>
  Effect.ignore(
    Durable.signal(definition, id, untyped({ signal: model.names.signal, payload: valueIn(model, "signal", id) }))
  )

/** Leaves real runs of the old code in each state, and lets the new code end them. Returns what went wrong. */
const deploy = Effect.fnUntraced(function* (old: Model, next: Model, migrations: ReadonlyArray<never>) {
  const undone: Array<string> = []
  const [before, now] = [programOf(old, true), programOf(next, false, undone)]
  const memory = new MemoryDatabase()
  const journal = Layer.fresh(Layer.sync(Durable.Journal, () => make(memory)))
  const within = (layer: unknown) => Effect.provide(Layer.provide(layer as Layer.Layer<unknown>, journal))
  const definition = before.definition as never
  yield* Effect.gen(function* () {
    for (const id of ids) yield* Durable.start(definition, valueIn(old, "start", id) as never, { id })
    yield* TestClock.adjust("1 minute")
  }).pipe(within(Durable.layer(before.workflow as never, { shutdownTimeout: 0 })))
  yield* Effect.gen(function* () {
    for (const id of ids.filter((id) => /^signal.*continues/.test(id))) yield* send(old, definition, id)
    for (const id of ids.filter((id) => id.endsWith("cancelled"))) yield* Durable.cancel(definition, id)
  }).pipe(within(Durable.client(definition)))
  const { stranded } = yield* checkRuns(make(memory), [{ ...now.served, migrations }])
  const runs = yield* Effect.gen(function* () {
    yield* TestClock.adjust("1 minute")
    const isDropped = next.version > 1 && next.names.signal !== old.names.signal
    for (const id of ids.filter((id) => id.endsWith("continues") && (isDropped || !id.startsWith("signal"))))
      yield* send(next, now.definition as never, id)
    yield* TestClock.adjust("1 hour")
    return yield* make(memory).list({ workflow: "Trip" }, undefined, ids.length)
  }).pipe(within(Durable.layer(now.workflow as never, untyped({ migrations, shutdownTimeout: 0 }))))
  const toUndo = ids
    .filter((id) => id.endsWith("cancelled"))
    .flatMap((id) => (id.startsWith("start") ? [`${id}: unfinished`] : [`${id}: step`, `${id}: branch`]))
  expect(runs).toHaveLength(ids.length)
  const wrong = [
    ...runs
      .filter(({ id, status }) => status !== (id.endsWith("cancelled") ? "cancelled" : "done"))
      .map(({ id, reason, status }) => `${id}: ${status} ${reason}`),
    ...Array.difference(toUndo, undone).map((step) => `${step} is not undone`)
  ]
  return { stranded, wrong }
})

const seeds = Array.range(1, isLong ? 40 : 2)

// The runs must still be able to finish or to roll back.
it.effect.each(seeds)(
  "existing runs keep working after any random workflow change that the deploy check accepts (seed: %i)",
  (seed) =>
    Effect.gen(function* () {
      const old = yield* randomModel
      const { definition, served } = programOf(old, true)
      const text = writeDefinitions([toPublished(served.graph, served.specs)], true)
      const [published] = yield* loadPublishedCode(text, { file: makeShop("").file, timeout: Duration.infinity })
      const answers = new Set<boolean>()
      for (const n of Array.range(1, 16)) {
        const once = yield* changed(old)
        const next: Model = { ...(n % 4 === 0 ? yield* changed(once) : once), version: n % 3 === 0 ? 2 : 1 }
        const now = programOf(next, false)
        const renamed = (["start", "book", "wait"] as const).filter((slot) => old.names[slot] !== next.names[slot])
        const states = Record.fromIterableWith(renamed, (slot) => [
          old.names[slot],
          ({ payload, to }: Context & { readonly payload: unknown }) => to[next.names[slot]]!(payload)
        ])
        const migrations =
          next.version === 1
            ? []
            : [
                untyped<(...given: ReadonlyArray<unknown>) => never>(Durable.migrate)(definition, now.definition, {
                  states
                })
              ]
        const { unchecked: leftOut, problems } = compareDefinition(published!, { ...now.served, migrations })
        const holds = problems.length + leftOut.length === 0
        const { stranded, wrong } = yield* deploy(old, next, migrations)
        answers.add(holds)
        if (holds) expect({ n, stranded, wrong }).toEqual({ n, stranded: [], wrong: [] })
        if (stranded.length === 0) expect({ n, wrong }).toEqual({ n, wrong: [] })
      }
      expect(answers.size).toBe(2)
    }).pipe(Random.withSeed(seed), Effect.provide([platform.layer, Logger.layer([])])) as Effect.Effect<void>,
  60_000
)
