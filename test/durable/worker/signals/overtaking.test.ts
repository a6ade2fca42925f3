/** Neither a slow handler nor downtime lets a signal or timer overtake an earlier one. See also `timetables.ts`. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { type LooseDefinition, untyped } from "../../../support/loose.ts"
import { type Place, type Program, playIn } from "./places.ts"

const seatWith = (early: "keep" | "drop") =>
  Workflow.durable("Seat", { timeout: "1 day" })
    .signal("Next", Schema.Int)
    .signal("Note", Schema.Int)
    .signal("Cancel", Schema.Int)
    .signal("Pay", Schema.Int, { early })
    .state("Choose", Schema.Void, ["Hold"])
    .state("Hold", Schema.Void, ["Hold", "Late", "Paid", "Cancelled", "Expired"])
    .state("Late", Schema.Void, ["Paid"])
    .exit("Paid")
    .exit("Cancelled")
    .exit("Expired")
    .start("Choose")

class Seat extends seatWith("keep") {}

type Script = Readonly<Record<number, string>>

const second = (count: number) => new Date(count * 1000)
const sleepUntil = (seconds: number) =>
  Effect.flatMap(Clock.currentTimeMillis, (now) => Effect.sleep(seconds * 1000 - now))

const onNext = Seat.wait("Choose", { Next: ({ to }) => to.Hold() })
const afterAMinute = Seat.task("Choose", ({ to }) => to.Hold.after(second(60)))
const payment = Seat.wait("Hold", { Pay: ({ to }) => to.Paid() })
const immediately = Seat.task("Choose", ({ to }) => to.Hold())

/** This is untyped, because each test uses only some of the targets of `Hold`. */
const seatOf = (Choose: unknown, Hold: unknown, definition: unknown = Seat) => {
  const Late = untyped<typeof Seat>(definition).wait("Late", { Pay: ({ to }) => to.Paid() })
  return { Definition: definition, workflow: untyped<LooseDefinition>(definition).implement({ Choose, Hold, Late }) }
}

/** Sends each signal at its second, and returns the state at second 300. No worker runs until `downUntil`. */
const stateAfter = (place: Place, program: Program, script: Script, { downUntil = 0 } = {}) =>
  playIn(place, program, function* ({ send, state, whileDown }) {
    const sendAll = Effect.forEach(Object.entries(script), ([at, name]) =>
      Effect.andThen(sleepUntil(Number(at)), send(name))
    )
    yield* Effect.sleep("1 second")
    yield* downUntil === 0 ? sendAll : whileDown(Effect.andThen(sendAll, sleepUntil(downUntil)))
    return yield* Effect.andThen(sleepUntil(300), state)
  })

describe.each(["memory", "a journal", "a slow journal"] as const)("in %s", (place) => {
  describe("while an `.on` handler outlives a delay", () => {
    it.each([
      ["a date", () => second(62)],
      ["a duration", "2 seconds"]
    ] as const)("a timer with %s does not overtake a signal that the wait will take", async (_, limit) => {
      const Hold = payment
        .remind("nudge", "1 hour", ({ stay }) => stay())
        .after(limit, ({ to }) => to.Expired())
        .on({ Note: ({ stay }) => Effect.as(Effect.sleep("5 seconds"), stay()) })
      const seat = seatOf(afterAMinute, Hold)
      expect(await stateAfter(place, seat, { 10: "Pay", 59: "Note" })).toBe("Paid")
      expect(await stateAfter(place, seat, { 59: "Note" })).toBe("Expired")
    })

    it("an `.on` signal from after the delay does not overtake it either", async () => {
      const Hold = payment.on({
        Note: ({ stay }) => Effect.as(Effect.sleep("5 seconds"), stay()),
        Cancel: ({ to }) => to.Cancelled()
      })
      const seat = seatOf(afterAMinute, Hold)
      expect(await stateAfter(place, seat, { 10: "Pay", 59: "Note", 62: "Cancel" })).toBe("Paid")
      expect(await stateAfter(place, seat, { 59: "Note", 62: "Cancel" })).toBe("Cancelled")
      expect(await stateAfter(place, seat, { 10: "Pay", 30: "Cancel" })).toBe("Cancelled")
    })

    it("a `drop` signal is early only if it is sent before the delay ends", async () => {
      class Strict extends seatWith("drop") {}
      const Hold = Strict.wait("Hold", { Pay: ({ to }) => to.Paid() }).on({
        Note: ({ stay }) => Effect.as(Effect.sleep("5 seconds"), stay())
      })
      const seat = seatOf(
        Strict.task("Choose", ({ to }) => to.Hold.after(second(60))),
        Hold,
        Strict
      )
      expect(await stateAfter(place, seat, { 58: "Note", 62: "Pay" })).toBe("Paid")
      expect(await stateAfter(place, seat, { 30: "Pay", 58: "Note" })).toBe("Hold")
    })
  })

  describe("if a wait has not started", () => {
    const cancellable = (limit: Date | (() => Date | "30 seconds")) =>
      payment.after(limit, ({ to }) => to.Expired()).on({ Cancel: ({ to }) => to.Cancelled() })
    const downUntil = 80

    it.each([
      ["a constant", second(50)],
      ["a computed", () => second(50)]
    ] as const)("%s deadline beats only the `.on` signals that are sent after it", async (_, limit) => {
      const seat = seatOf(onNext, cancellable(limit))
      expect(await stateAfter(place, seat, { 10: "Next", 70: "Cancel" }, { downUntil })).toBe("Expired")
      expect(await stateAfter(place, seat, { 10: "Next", 40: "Cancel" }, { downUntil })).toBe("Cancelled")
    })

    it("a deadline from the first visit beats only the `.on` signals that are sent after it", async () => {
      const Hold = Seat.wait("Hold", { Note: ({ to }) => Effect.as(Effect.sleep("65 seconds"), to.Hold()) })
        .after("50 seconds", ({ to }) => to.Expired(), { since: "first" })
        .on({ Cancel: ({ to }) => to.Cancelled() })
      const seat = seatOf(immediately, Hold)
      expect(await stateAfter(place, seat, { 10: "Note", 70: "Cancel" })).toBe("Expired")
      expect(await stateAfter(place, seat, { 10: "Note", 40: "Cancel" })).toBe("Cancelled")
    })

    it("its deadline beats a signal that is sent while the handler of an overdue timer holds the wait back", async () => {
      const Hold = cancellable(second(50)).remind("nudge", second(5), ({ stay }) =>
        Effect.as(Effect.sleep("1 minute"), stay())
      )
      const seat = seatOf(onNext, Hold)
      expect(await stateAfter(place, seat, { 10: "Next", 60: "Cancel" })).toBe("Expired")
    })

    it.each([
      ["returns a duration", () => "30 seconds" as const],
      ["throws", (): Date => JSON.parse("")]
    ])("a pending `.on` signal goes first if the deadline's function %s", async (_, limit) => {
      const Choose = Seat.task("Choose", ({ to }) => Effect.as(Effect.sleep("100 seconds"), to.Hold()))
      const seat = seatOf(Choose, cancellable(limit))
      expect(await stateAfter(place, seat, { 70: "Cancel" })).toBe("Cancelled")
    })

    it("a pending `.on` handler can still postpone the deadline", async () => {
      let end = second(50)
      const Hold = cancellable(() => end).on({
        Note: ({ stay }) => {
          end = second(100)
          return stay()
        }
      })
      const seat = seatOf(onNext, Hold)
      expect(await stateAfter(place, seat, { 5: "Note", 10: "Next", 90: "Pay" }, { downUntil: 95 })).toBe("Paid")
    })
  })

  it.each([
    ["a date", () => second(10), undefined],
    ['`since: "first"`', "10 seconds", { since: "first" }]
  ] as const)("`.on` signals are handled after a wait's reminder with %s has fired", async (_, limit, options) => {
    let reminders = 0
    const Hold = payment
      .remind("nudge", limit, ({ stay }) => Effect.sync(() => reminders++).pipe(Effect.as(stay())), options)
      .on({ Note: ({ stay }) => stay(), Cancel: ({ to }) => to.Cancelled() })
    const seat = seatOf(immediately, Hold)
    expect(await stateAfter(place, seat, { 20: "Note", 30: "Cancel" })).toBe("Cancelled")
    expect(reminders).toBe(1)
  })

  it.each([
    ["before a timer is dropped", { 5: "Pay", 11: "Pay" }, "Late"],
    ["after a timer reaches the next state", { 5: "Pay", 55: "Pay" }, "Paid"],
    ["before an `.on` signal is dropped", { 5: "Pay", 11: "Pay", 20: "Cancel" }, "Late"],
    ["after an `.on` signal reaches the next state", { 5: "Pay", 20: "Cancel", 30: "Pay" }, "Paid"]
  ] as const)("after downtime, a branch's second `drop` signal that was sent %s", async (_, script, expected) => {
    class Strict extends seatWith("drop") {}
    const Hold = Strict.split("Hold", { payment: Workflow.signal("Pay"), note: Workflow.signal("Note") })
      .join(Join.all, ({ to }) => to.Paid())
      .after(second(50), ({ to }) => to.Late())
      .on({ Cancel: ({ to }) => to.Late() })
    const seat = seatOf(
      Strict.task("Choose", ({ to }) => to.Hold()),
      Hold,
      Strict
    )
    expect(await stateAfter(place, seat, script, { downUntil: 60 })).toBe(expected)
  })
})
