/** Signals whose payloads the running code cannot decode, in each kind of journal. */
import { describe, expect, it } from "@effect/vitest"
import { DateTime, Effect, Latch, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { encodedJournal } from "../../../../src/durable/journal/encodedJournal.ts"
import { type Journal, maxSignals } from "../../../../src/durable/journal/Journal.ts"
import { invoices, sendJson } from "../../../support/invoices.ts"
import type { JournalKind } from "../../kinds.ts"
import { until } from "../../until.ts"

export const [strict, lenient] = [invoices(10), invoices(1000)]
const { Invoice } = lenient

const get = Durable.get(Invoice, "i")
const hasAside = (count: number) =>
  until(get, ({ setAside = [], status }) => setAside.length === count && status === "waiting")
export const hasPaid = (count: number) =>
  until(get, (run) => run.state === "Open" && run.payload.length >= count && run.status === "waiting")
export const pay = (payload: number) => Durable.signal(Invoice, "i", { signal: "Pay", payload, id: `pay ${payload}` })
export const close = Effect.andThen(
  Durable.signal(Invoice, "i", { signal: "Close", payload: undefined }),
  Effect.map(Durable.wait(Invoice, "i"), ({ payload }) => payload)
)

/** Starts the run `i`, and returns helpers that use it from a separate client with the lenient definition. */
export const setUp = (kind: JournalKind) =>
  Effect.gen(function* () {
    const open = yield* kind
    const journal = yield* open
    const outside = Effect.provide(yield* Layer.build(lenient.client(journal)))
    yield* outside(Durable.start(Invoice, [], { id: "i" }))
    const logged: Array<string> = []
    const logger = Logger.layer([Logger.make(({ message }) => logged.push(String(message)))])
    /** Runs `effect` as a client while a worker with the given code executes the runs. */
    const beside = <A, E>(
      code: Pick<typeof strict, "worker">,
      effect: Effect.Effect<A, E, Effect.Services<typeof get>>,
      wrap = (journal: Journal) => journal
    ) =>
      Effect.gen(function* () {
        yield* Layer.build(Layer.provide(code.worker(wrap(yield* open)), logger))
        return yield* outside(effect)
      }).pipe(Effect.scoped)
    return { beside, journal, logged, outside }
  })

export const describeUndecodableSignals = (name: string, kind: JournalKind) =>
  describe(`undecodable signals (journal: ${name})`, () => {
    it.live("a run sets aside an undecodable signal until a deploy makes it decodable", () =>
      Effect.gen(function* () {
        const { beside, logged, outside } = yield* setUp(kind)
        yield* outside(pay(20))
        const run = yield* beside(
          strict,
          Effect.andThen(Effect.forEach([1, 30, 2], pay), Effect.andThen(hasPaid(2), hasAside(2)))
        )
        const reason = "Expected a value less than or equal to 10"
        expect(run.setAside).toEqual(
          [20, 30].map((payload) => ({ signal: "Pay", payload, reason, at: expect.toSatisfy(DateTime.isDateTime) }))
        )
        yield* beside(strict, Effect.andThen(pay(3), hasPaid(3)))
        const warning = `Signal 'Pay' to run 'i' of workflow 'Invoice' is set aside: ${reason}. The run continues without it. Send a correct one, or deploy code that can read it`
        expect(logged.filter((line) => line.includes("set aside"))).toEqual([warning, warning])
        // The sender repeats one signal and sends a new one while no worker is running.
        yield* outside(Effect.forEach([20, 4], pay))
        expect(yield* beside(lenient, hasPaid(6))).not.toHaveProperty("setAside")
        expect(yield* beside(lenient, close)).toEqual([1, 2, 3, 20, 30, 4])
      })
    )

    it.live("an undecodable signal stays in the journal when the run's older history is deleted", () =>
      Effect.gen(function* () {
        const { beside, journal } = yield* setUp(kind)
        yield* beside(strict, Effect.andThen(pay(20), hasAside(1)))
        yield* beside(strict, Effect.andThen(Effect.forEach([1, 2], pay), hasPaid(2)))
        const { key } = (yield* journal.find("Invoice", "i"))!
        expect(yield* journal.trim(key, 2, 10)).toBe(2)
        expect(yield* beside(lenient, Effect.andThen(hasPaid(3), close))).toEqual([1, 2, 20])
      })
    )

    // The next deploy has a more lenient schema, so the signal is finally delivered.
    it.live("retrying a run from an earlier step does not lose a signal that the run could not decode", () =>
      Effect.gen(function* () {
        const { beside } = yield* setUp(kind)
        yield* beside(strict, Effect.andThen(pay(20), hasAside(1)))
        const retried = Effect.gen(function* () {
          yield* Durable.retry(Invoice, "i", { visit: 0, repeat: true })
          yield* hasAside(1)
        })
        yield* beside(strict, retried)
        const continued = Effect.andThen(hasPaid(1), close)
        expect(yield* beside(lenient, continued)).toEqual([20])
      })
    )

    // The deploy makes the signal decodable, but the run has left the step during which it was sent. This applies to
    // signals that expect a reply or are declared with `early: "drop"`.
    it.live("a deploy does not deliver a previously undecodable signal that was meant for an earlier step", () =>
      Effect.gen(function* () {
        const { beside } = yield* setUp(kind)
        const tip = (payload: number) => Durable.signal(Invoice, "i", { signal: "Tip", payload })
        const sending = Effect.gen(function* () {
          const error = yield* Effect.flip(Durable.signal(Invoice, "i", { signal: "Quote", payload: 20 }))
          expect(error._tag).toBe("NotWaiting")
          yield* Effect.andThen(tip(20), hasAside(1))
          yield* Effect.andThen(pay(1), hasPaid(1))
          yield* Effect.andThen(tip(30), hasAside(2))
        })
        yield* beside(strict, sending)
        expect(yield* beside(lenient, hasPaid(2))).toMatchObject({ payload: [1, 30], setAside: [{ payload: 20 }] })
      })
    )

    it.live("a signal with an unknown name stays in the inbox, even across a migration", () =>
      Effect.gen(function* () {
        const { beside, journal } = yield* setUp(kind)
        class Next extends Workflow.durable("Invoice", { version: 2, timeout: Infinity })
          .signal("Pay", Schema.Int)
          .state("Open", Schema.Array(Schema.Int), ["Open"])
          .start("Open") {}
        const next = Next.implement({
          Open: Next.wait("Open", { Pay: ({ payload, signal, to }) => to.Open([...payload, signal]) })
        })
        yield* sendJson(journal, "Refund", 5)
        yield* beside(strict, Effect.andThen(pay(1), hasPaid(1)))
        yield* Layer.build(
          Layer.provide(
            Durable.layer(next, { migrations: [Durable.migrate(Invoice, Next, {})] }),
            Layer.succeed(Durable.Journal, journal)
          )
        ).pipe(Effect.flatMap((live) => Effect.provide(Durable.signal(Next, "i", { signal: "Pay", payload: 2 }), live)))
        const run = yield* until(journal.find("Invoice", "i"), (run) => run?.visit.seq === 2)
        expect(yield* journal.inbox([run!.key])).toMatchObject([{ name: "Refund", payload: "5" }])
      })
    )

    it.live(
      "a run that receives an undecodable signal while it executes a step still handles the next, valid signal",
      () =>
        Effect.gen(function* () {
          const { beside, journal } = yield* setUp(kind)
          const [begun, heard] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
          const busy = strict.Invoice.implement({
            Open: strict.Invoice.task("Open", ({ to }) =>
              Effect.as(Effect.andThen(begun.open, heard.await), to.Closed([]))
            ).on({ Pay: ({ stay }) => Effect.as(heard.open, stay()), Close: ({ to }) => to.Open([]) })
          })
          const worker = (own: Journal) => Layer.provide(Durable.layer(busy), Layer.succeed(Durable.Journal, own))
          const sending = Effect.gen(function* () {
            yield* Effect.andThen(begun.await, sendJson(journal, "Pay", "ten"))
            expect(yield* until(get, ({ setAside }) => setAside !== undefined)).toMatchObject({ status: "running" })
            yield* Effect.andThen(pay(1), Durable.wait(Invoice, "i"))
            return yield* get
          })
          expect(yield* beside({ worker }, sending)).toMatchObject({ status: "done", setAside: [{ payload: "ten" }] })
        })
    )

    it.live("a run sets aside an encrypted signal until a worker has the right decryption key", () =>
      Effect.gen(function* () {
        const { beside, journal, outside } = yield* setUp(kind)
        const codecOf = (key: string) => ({
          key,
          encode: (text: string) => btoa(key + text),
          decode: (text: string) => atob(text).slice(key.length)
        })
        const [old, current] = [codecOf("old"), codecOf("present")]
        yield* sendJson(encodedJournal(journal, current), "Pay", 5)
        yield* sendJson(encodedJournal(journal, old), "Pay", "ten")
        yield* beside(lenient, hasAside(2), (own) => encodedJournal(own, old))
        const hiddenSignal = { signal: "Pay", payload: "<redacted>", reason: "<redacted>" }
        expect((yield* outside(get)).setAside).toMatchObject([hiddenSignal, hiddenSignal])
        yield* beside(
          lenient,
          until(get, ({ seq }) => seq === 1),
          (own) => encodedJournal(own, [current, old])
        )
        const run = yield* Effect.provide(get, lenient.client(encodedJournal(journal, [current, old])))
        expect(run).toMatchObject({ payload: [5], setAside: [{ payload: "ten", reason: "Expected number" }] })
      })
    )

    // Skipped for `TextStorage`, which rewrites all of its runs on every change.
    if (name !== "a storage")
      // The run has skipped as many signals as its inbox can hold.
      it.live("a worker does not reread old undecodable signals from the journal each time a new signal arrives", () =>
        Effect.gen(function* () {
          const { beside, journal } = yield* setUp(kind)
          for (let n = 0; n < maxSignals; n++) yield* sendJson(journal, "Pay", "ten")
          const seen = { takes: 0, reads: 0 }
          const counting = (own: Journal): Journal => ({
            ...own,
            take: (...given) =>
              Effect.tap(own.take(...given), (runs) => Effect.sync(() => (seen.takes += runs.length))),
            aside: {
              ...own.aside!,
              parts: (run) =>
                Effect.tap(
                  own.aside.parts(run),
                  Effect.sync(() => seen.reads++)
                )
            }
          })
          const paying = Effect.gen(function* () {
            yield* hasAside(maxSignals)
            const before = { ...seen }
            for (const n of [1, 2, 3]) yield* Effect.andThen(pay(n), hasPaid(n))
            expect(seen.reads).toBe(before.reads)
            expect(seen.takes).toBeLessThanOrEqual(10)
            return yield* close
          })
          expect(yield* beside(strict, paying, counting)).toEqual([1, 2, 3])
        })
      )
  })
