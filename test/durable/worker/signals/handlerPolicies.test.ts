/** `.timeout` and `.retry` cover each call of the signal and timer handlers that are chained before them. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, type Duration, Effect, type Layer, Schema, Semaphore } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { abruptly, boot, playWith } from "../../../support/business.ts"
import { type LooseHandler, untyped } from "../../../support/loose.ts"

const declareDesk = (isDurable: boolean) =>
  declare("Desk", isDurable)
    .failure(Schema.Unknown)
    .store({ count: Schema.Int }, { count: 0 })
    .signal("Note")
    .signal("Ask", Schema.Void, { reply: Schema.Void })
    .signal("Close")
    .state("Open", Schema.Void, ["Done"])
    .exit("Done")
    .start("Open")

type Desk = ReturnType<typeof declareDesk>
type Context = Workflow.Context<Desk, "Open"> & { readonly stay: () => unknown }

/** Records the second and the idempotency key of each call. */
class Log {
  readonly lines: Array<string> = []
  readonly keys = new Map<string, Set<string>>()

  add(what: string, { idempotencyKey }: { readonly idempotencyKey: string }) {
    return Effect.map(Clock.currentTimeMillis, (now) => {
      this.lines.push(`${what} ${Math.round(now / 1000)}`)
      this.keys.set(what, (this.keys.get(what) ?? new Set<string>()).add(idempotencyKey))
    })
  }

  /** A handler that adds 1 to the count, and then fails in its first `failures` attempts. */
  flaky(what: string, failures = Infinity) {
    let attempts = 0
    return ({ run, stay, store }: Context) =>
      Effect.flatMap(
        Effect.andThen(
          this.add(what, run),
          store.update("count", (count) => count + 1)
        ),
        () => (attempts++ < failures ? Effect.fail("down") : Effect.succeed(stay()))
      )
  }

  end(what: string) {
    return ({ run, to }: Context) => Effect.as(this.add(what, run), to.Done())
  }
}

const every40Seconds = { delay: "40 seconds", maxDelay: "40 seconds" } as const

describe.each([false, true])("(durable: %s)", (isDurable) => {
  const Desk = declareDesk(isDurable)
  const waitOf = (log: Log) => untyped<LooseHandler>(Desk.wait("Open", { Close: untyped<never>(log.end("close")) }))
  const busy = untyped<LooseHandler>(Desk.task("Open", () => Effect.never))

  const playHandlers = (
    Open: LooseHandler,
    signals: ReadonlyArray<readonly [Duration.Input, "Note" | "Ask" | "Close"]>
  ) => {
    const desk = Desk.implement({ Open: untyped<never>(Open) })
    const layer = isDurable ? Durable.layer(untyped<never>(desk)) : inMemoryLayer(desk)
    return playWith(untyped<Layer.Layer<Effect.Services<ReturnType<Desk["fork"]>>>>(layer))(function* ({ warnings }) {
      const run = yield* Desk.fork(undefined, { id: "d" })
      const sending = signals.map(([at, signal]) =>
        Effect.delay(Effect.result(untyped<Effect.Effect<void, Error>>(Desk.signal("d", signal))), at)
      )
      const results = yield* Effect.all(sending, { concurrency: "unbounded" })
      yield* Effect.sleep("10 minutes")
      return {
        ...(yield* run.snapshot),
        errors: results.map((result) => result._tag === "Failure" && result.failure.name),
        warnings
      }
    })
  }

  it.live("a retry repeats a signal's handler with one key, counts its store change once, and keeps its turn", () => {
    const log = new Log()
    const Open = waitOf(log)
      .on({ Note: log.flaky("note", 2) })
      .retry(every40Seconds)
    return Effect.map(
      playHandlers(Open, [
        [1000, "Note"],
        [2000, "Close"]
      ]),
      ({ store }) => {
        expect(log.lines).toEqual(["note 1", "note 41", "note 81", "close 81"])
        expect([store, log.keys.get("note")?.size]).toEqual([{ count: 1 }, 1])
      }
    )
  })

  it.live("each call has its own attempts, and a catch gets the last error", () => {
    const log = new Log()
    const Open = busy
      .on({ Note: log.flaky("note", 1), Ask: log.flaky("ask") })
      .retry({ ...every40Seconds, times: 1 })
      .catch(log.end("caught"))
    return Effect.map(
      playHandlers(Open, [
        [1000, "Note"],
        [2000, "Ask"]
      ]),
      () => expect(log.lines).toEqual(["note 1", "note 41", "ask 41", "ask 81", "caught 81"])
    )
  })

  it.live("a policy does not cover a handler that is chained after it", () => {
    const log = new Log()
    const Open = busy
      .retry(every40Seconds)
      .on({ Note: log.flaky("note") })
      .catch(log.end("caught"))
    return Effect.map(playHandlers(Open, [[1000, "Note"]]), () => expect(log.lines).toEqual(["note 1", "caught 1"]))
  })

  it.live("a timeout ends a handler that hangs, although the work has finished", () => {
    const log = new Log()
    const Open = untyped<LooseHandler>(Desk.task("Open", ({ to }) => Effect.as(Effect.sleep(5000), to.Done())))
      .on({ Note: () => Effect.never })
      .timeout("10 seconds")
      .catchTag("StateTimeout", log.end("late"))
    return Effect.map(playHandlers(Open, [[1000, "Note"]]), () => expect(log.lines).toEqual(["late 11"]))
  })

  it.live("a retry aborts an async handler that has timed out, and ignores what it stores afterwards", () => {
    const log = new Log()
    let attempts = 0
    const Note = async ({ abortSignal, stay, store }: Context) => {
      if (attempts++ === 0) await new Promise((resolve) => abortSignal.addEventListener("abort", resolve))
      await store.update("count", (count) => count + 1)
      return stay()
    }
    const Open = waitOf(log).on({ Note }).timeout("100 seconds").retry({ delay: 1000 })
    return Effect.map(
      playHandlers(Open, [
        [1000, "Note"],
        [200_000, "Close"]
      ]),
      ({ store }) => expect([attempts, store]).toEqual([2, { count: 1 }])
    )
  })

  it.live("a guard never covers a handler", () => {
    const log = new Log()
    const Open = busy
      .on({ Close: log.end("close") })
      .guard(Semaphore.makeUnsafe(1).withPermit)
      .timeout("1 minute")
    return Effect.map(playHandlers(Open, [[1000, "Close"]]), () => expect(log.lines).toEqual(["close 1"]))
  })

  describe.each(["a wait", "a task"])("the deadline of %s", (kind) => {
    const expiring = (log: Log) => (kind === "a wait" ? waitOf(log) : busy).after("100 seconds", log.end("expire"))

    it.live("fires between the attempts of a signal's handler, and the signal is left over", () => {
      const log = new Log()
      const Open = expiring(log)
        .on({ Note: log.flaky("note") })
        .retry(every40Seconds)
      return Effect.map(playHandlers(Open, [[1000, "Note"]]), ({ store, warnings }) => {
        expect(log.lines).toEqual(["note 1", "note 41", "note 81", "expire 100"])
        expect(store).toEqual({ count: 0 })
        expect(warnings).toEqual([expect.stringContaining("1 signal left over")])
      })
    })

    it.live("rejects a request whose handler keeps failing, and undoes that handler", () => {
      const log = new Log()
      const Open = expiring(log)
        .on({ Ask: log.flaky("ask") })
        .retry(every40Seconds)
        .undo(
          ({ result, run }: { readonly result: unknown; readonly run: { readonly workKey: string } }) =>
            result === undefined && log.keys.get("ask")?.has(run.workKey)
              ? log.add("undo", { idempotencyKey: "" })
              : Effect.void,
          { grace: 0 }
        )
      return Effect.map(playHandlers(Open, [[1000, "Ask"]]), ({ errors }) => {
        expect(errors).toEqual(["NotWaiting"])
        expect(log.lines.slice(3).sort()).toEqual(["expire 100", "undo 100"])
      })
    })

    it.live("fires between the attempts of a reminder", () => {
      const log = new Log()
      const Open = expiring(log).remind("nudge", "30 seconds", log.flaky("nudge")).retry(every40Seconds)
      return Effect.map(playHandlers(Open, []), ({ store }) => {
        expect(log.lines).toEqual(["nudge 30", "nudge 70", "expire 100"])
        expect([store, log.keys.get("nudge")?.size]).toEqual([{ count: 0 }, 1])
      })
    })
  })

  it.live("a signal takes its turn between the attempts of a reminder", () => {
    const log = new Log()
    const Open = waitOf(log).remind("nudge", "30 seconds", log.flaky("nudge")).retry(every40Seconds)
    return Effect.map(playHandlers(Open, [[50_000, "Close"]]), () =>
      expect(log.lines).toEqual(["nudge 30", "close 50"])
    )
  })

  it.live("a reminder's delays double, and an outer retry starts the inner one again", () => {
    const log = new Log()
    const Open = busy
      .remind("nudge", "10 seconds", log.flaky("nudge"))
      .retry({ times: 2, delay: "1 second" })
      .retry({ times: 1, delay: "10 seconds" })
      .catch(log.end("caught"))
    return Effect.map(playHandlers(Open, []), () =>
      expect(log.lines).toEqual([...[10, 11, 13, 23, 24, 26].map((second) => `nudge ${second}`), "caught 26"])
    )
  })
})

describe("a durable run", () => {
  const Desk = untyped<ReturnType<typeof defineDurable>>(declareDesk(true))
  const defineDurable = () =>
    Workflow.durable("Desk", { timeout: Infinity })
      .signal("Note")
      .state("Open", Schema.Void, ["Done"])
      .exit("Done")
      .start("Open")
  const playHandlers = playWith(Durable.client(Desk), "2 days")
  const wait = untyped<LooseHandler>(Desk.wait("Open", {}))
  const workerOf = (Open: LooseHandler) => boot(Durable.layer(Desk.implement({ Open: untyped<never>(Open) }), abruptly))
  const start = Durable.start(Desk, undefined, { id: "d" })
  const runAfter = (delay: Duration.Input) => Effect.delay(Durable.get(Desk, "d"), delay)

  it.live("keeps a reminder's attempts through a restart, and an operator's retry renews them", () =>
    playHandlers(function* () {
      const log = new Log()
      const Open = wait
        .after("1 day", log.end("expire"))
        .remind("nudge", "1 minute", log.flaky("nudge", 4))
        .retry({ times: 2, delay: "1 hour" })
      const stop = yield* workerOf(Open)
      yield* start
      expect(yield* runAfter("90 minutes")).toMatchObject({ status: "waiting" })
      yield* Effect.andThen(stop, workerOf(Open))
      expect(yield* runAfter("3 hours")).toMatchObject({ status: "blocked" })
      yield* Durable.retry(Desk, "d")
      expect(yield* runAfter("2 hours")).toMatchObject({ status: "waiting", store: { count: 1 } })
      expect(log.lines.map((line) => Math.floor(Number(line.slice(6)) / 60))).toEqual([1, 61, 181, 270, 330])
      expect(log.keys.get("nudge")?.size).toBe(1)
    })
  )

  it.live("lists the signal that its deadline has overtaken", () =>
    playHandlers(function* () {
      const log = new Log()
      yield* workerOf(
        wait
          .after("100 seconds", log.end("expire"))
          .on({ Note: log.flaky("note") })
          .retry(every40Seconds)
      )
      yield* Effect.andThen(start, Effect.delay(Desk.signal("d", "Note"), 1000))
      expect(yield* runAfter("5 minutes")).toMatchObject({
        status: "done",
        leftOver: [{ signal: "Note", reason: "failed" }]
      })
    })
  )
})
