/** If a workflow's latest worker has a codec, a client without one may read and cancel, but stores no data. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { open } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { type Codecs, encodedJournal } from "../../../src/durable/journal/encodedJournal.ts"
import { book, Ledger } from "../../durable/worker/once/ledger.ts"
import { abruptly, boot, playWith } from "../../support/business.ts"
import { patiently } from "../outage.ts"
import { codec, codecWith } from "./codec.ts"

class Card extends Workflow.durable("Card", { timeout: "7 days" })
  .signal("Tell", Schema.String)
  .signal("Ask", Schema.String, { reply: Schema.String })
  .state("Hold", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Hold") {}

const card = Card.implement({
  Hold: Card.wait("Hold", {
    Tell: ({ signal, to }) => (signal === "break" ? Effect.die("broken") : Effect.succeed(to.Done(signal))),
    Ask: ({ stay }) => stay("yes")
  })
})

const journalOf = (memory: MemoryDatabase, codecs?: Codecs, journal = make(memory)) =>
  Layer.succeed(Durable.Journal, codecs ? encodedJournal(journal, codecs) : journal)

const refusal = /Workflow 'Card' encodes its data.*`codec`/

it("a client without the codec stores no data through code, HTTP or the dashboard, but lists and cancels", async () => {
  const memory = new MemoryDatabase()
  {
    // These runs are plain, so that the client can decode whatever an operation needs.
    await using before = await open(card, { journal: journalOf(memory), logger: false })
    for (const id of ["open", "blocked"]) await before.start("old", { id })
    await before.signal("blocked", { signal: "Tell", payload: "break" })
    await expect.poll(() => before.counts(), patiently).toEqual({ waiting: 1, blocked: 1 })
  }
  await using service = await open(card, { journal: journalOf(memory, codec), logger: false })
  await service.start("old", { id: "encoded" })

  const writes: Array<string> = []
  const real = make(memory)
  const spy =
    (name: "create" | "send" | "revise") =>
    (...args: ReadonlyArray<unknown>) =>
      Effect.suspend(() => {
        writes.push(name)
        return Reflect.apply(real[name], real, args) as Effect.Effect<never>
      })
  const spied = { ...real, create: spy("create"), send: spy("send"), revise: spy("revise") }
  await using web = await open.client(Card, { journal: journalOf(memory, undefined, spied), logger: false })
  for (const write of [
    () => web.start("secret"),
    () => web.signal("open", { signal: "Tell", payload: "secret" }),
    () => web.signal("open", { signal: "Ask", payload: "secret" }),
    () => web.signal("new", { signal: "Tell", payload: "secret", start: { input: "secret" } }),
    () => web.retry("blocked", { from: { Hold: "secret" } }),
    () => web.resolve("blocked", "secret"),
    () => web.fork("open", { from: 0 })
  ])
    await expect.soft(write(), String(write)).rejects.toThrow(refusal)

  const handler = web.handler({
    api: "/cards",
    endpoints: ["start", "signalTell"],
    page: "/runs",
    authorize: () => true
  })
  const post = (path: string, body: string | URLSearchParams, headers = {}) =>
    handler(new Request(`http://localhost${path}`, { method: "POST", body, headers }))
  const json = { "content-type": "application/json" }
  for (const sent of [post("/cards", '{"input":"secret"}', json), post("/cards/open/signals/Tell", '"secret"', json)])
    expect(await (await sent).json()).toMatchObject({ status: 500, detail: expect.stringMatching(refusal) })
  const form = await post("/runs/Card/open", new URLSearchParams({ do: "signal", signal: "Tell", payload: "secret" }))
  expect(await form.text()).toContain("would store plain text")
  expect(writes).toEqual([])

  expect(await web.list()).toHaveLength(3)
  await web.cancel("encoded")
  await expect.poll(() => service.get("encoded"), patiently).toMatchObject({ status: "cancelled" })
})

const playWithoutServices = playWith(Layer.empty)

const serve = (memory: MemoryDatabase, codecs?: Codecs) =>
  Effect.flatMap(boot(Layer.provide(Durable.layer(card), journalOf(memory, codecs))), Effect.delay("1 second"))

const defectOf = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.catchDefect(Effect.as(effect, "none"), (defect) => Effect.succeed(String(defect)))

it.live("a running client follows the latest worker, and reads its record at most once in ten seconds", () =>
  playWithoutServices(function* ({ memory }) {
    const real = make(memory)
    let reads = 0
    const note: typeof real.note = (name, text) => {
      if (name.startsWith("codec of")) reads++
      return real.note(name, text)
    }
    const client = yield* Layer.build(
      Layer.provide(Durable.client(Card), journalOf(memory, undefined, { ...real, note }))
    )
    const start = defectOf(Effect.provide(Durable.start(Card, "x"), client))
    expect([yield* Effect.replicateEffect(start, 3), reads]).toEqual([["none", "none", "none"], 1])

    yield* serve(memory, codec)
    expect(yield* Effect.delay(start, "9 seconds")).toMatch(refusal)
    yield* serve(memory)
    expect(yield* start).toBe("none")
  })
)

it.live("a client without the codec records its actions, but not the operator's name", () =>
  playWithoutServices(function* ({ memory }) {
    const service = yield* Layer.build(Layer.provide(Durable.layer(card), journalOf(memory, codec)))
    yield* Effect.provide(Durable.start(Card, "x", { id: "c" }), service)
    const web = yield* Layer.build(Layer.provide(Durable.client(Card), journalOf(memory)))
    for (const act of [Durable.pause(Card, "c"), Durable.cancel(Card, "c")])
      yield* act.pipe(Effect.provide(web), Effect.provideService(Durable.Operator, "ada"), Effect.delay("1 second"))
    const actions = yield* Effect.provide(Effect.delay(Durable.actions(Card, "c"), "1 minute"), service)
    const by = "an operator without the codec"
    expect(actions).toMatchObject([
      { action: "pause", by },
      { action: "cancel", by }
    ])
  })
)

it.live("during a rotation, a client with only the old key can still start runs", () =>
  playWithoutServices(function* ({ memory }) {
    const rotated = journalOf(memory, [{ key: "new", ...codecWith(2) }, codec])
    const service = yield* Layer.build(Layer.provide(Durable.layer(card), rotated))
    const web = Layer.provide(Durable.client(Card), journalOf(memory, codec))
    const id = yield* Effect.delay(Effect.provide(Durable.start(Card, "x"), web), "1 second")
    expect(yield* Effect.provide(Durable.get(Card, id), service)).toMatchObject({ payload: "x" })
  })
)

class Manual extends Scheduler.define("Manual", { card: Scheduler.job(Card, { input: "secret" }) }) {}
class Hourly extends Scheduler.define("Hourly", { card: Scheduler.job(Card, { input: "secret", every: "1 hour" }) }) {}

it.live("without the codec, a scheduler's trigger fails, and a scheduler that would lose ticks does not start", () =>
  playWithoutServices(function* ({ memory }) {
    yield* serve(memory, codec)
    const web = Layer.provide(Durable.client(Card), journalOf(memory))
    expect(yield* defectOf(Layer.build(Layer.provide(Hourly.layer(), web)))).toMatch(refusal)
    const trigger = Effect.provide(Manual.trigger("card"), Layer.provide(Manual.layer(), web))
    expect(yield* defectOf(trigger)).toMatch(refusal)
    expect(yield* make(memory).list({}, undefined, 1)).toEqual([])
  })
)

class Sale extends Workflow.durable("Sale", { timeout: "7 days" })
  .state("Book", Schema.Void, ["Booked"])
  .exit("Booked", Schema.String)
  .start("Book") {}

const bookOnce = Durable.once(({ to }: Pick<Workflow.Context<typeof Sale, "Book">, "to">) =>
  Effect.as(book("sale"), to.Booked("secret"))
)

it.live.each([
  { before: undefined, after: codec, isPlain: true, ends: { status: "done", payload: "secret" } },
  { before: codec, after: codec, isPlain: false, ends: { status: "done", payload: "secret" } },
  { before: codec, after: undefined, isPlain: false, ends: { status: "blocked" } }
])(
  "after a crash, `Durable.once` reads its row or blocks, and never repeats its SQL (%#)",
  ({ after, before, ends, isPlain }) =>
    playWith(Durable.client(Sale))(function* ({ memory }) {
      const ledger = new Ledger()
      const serveSales = (codecs: Codecs | undefined, afterCommit: Effect.Effect<void>) => {
        const sale = Sale.implement({
          Book: Sale.task("Book", (context) => Effect.tap(bookOnce(context), afterCommit))
        })
        return Layer.provide(Durable.layer(sale, abruptly), [ledger.layer, journalOf(memory, codecs)])
      }
      yield* Durable.start(Sale, undefined, { id: "s" })
      yield* Effect.flatMap(boot(serveSales(before, Effect.never)), Effect.delay("1 second"))
      expect(String(ledger.column("select payload from sluice_once")).includes("secret")).toBe(isPlain)

      const run = yield* Effect.provide(
        Effect.delay(Durable.get(Sale, "s"), "1 minute"),
        serveSales(after, Effect.void)
      )
      expect([run, ledger.booked]).toMatchObject([ends, ["sale"]])
    })
)
