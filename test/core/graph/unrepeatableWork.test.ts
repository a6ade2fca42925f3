/** A call has one child, and a durable join with undos is never repeated as a whole. No `.retry` may cover such work. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow, WorkflowDefinitionError } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Testing from "sluice/testing"
import { boot, play } from "../../support/business.ts"
import { untyped } from "../../support/loose.ts"

class Seat extends Workflow.durable("Seat", { timeout: Infinity })
  .state("Book", Schema.Void, ["Booked"])
  .exit("Booked")
  .start("Book") {}

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .signal("Poke")
  .state("Go", Schema.Void, ["Done"])
  .exit("Done")
  .start("Go") {}

class Outing extends Workflow.define("Outing").state("Go", Schema.Void, ["Done"]).exit("Done").start("Go") {}

/** A handler as JavaScript sees it. */
type Loose = {
  readonly [Method in "retry" | "undo" | "timeout" | "policy" | "join" | "after"]: (
    ...args: ReadonlyArray<unknown>
  ) => Loose
}

const twice = { times: 2 }
const nothing = () => {}
const done = ({ to }: Pick<Workflow.Context<typeof Trip, "Go">, "to">) => to.Done()
const retried = (branch: Loose) => branch.retry(twice)

const formsOf = (definition: typeof Trip) => ({
  call: untyped<Loose>(definition.task("Go", Workflow.call(Seat, nothing, { Booked: done }))),
  split: untyped<Loose>(definition.split("Go", { seat: Workflow.call(Seat, nothing), fee: nothing })),
  items: untyped<Loose>(definition.forEach("Go", () => [1], Workflow.call(Seat, nothing))),
  undone: untyped<Loose>(
    definition
      .forEach("Go", () => [1], nothing)
      .undo(nothing)
      .journal(Schema.Void)
  )
})

const problemsOf = (definition: typeof Trip, form: (forms: ReturnType<typeof formsOf>) => Loose) => {
  try {
    definition.implement({ Go: untyped<typeof done>(form(formsOf(definition))) })
    return []
  } catch (error) {
    if (error instanceof WorkflowDefinitionError) return error.problems
    throw error
  }
}

const retryAdvice = "a call has only one child, so `.retry` cannot repeat it: put `.retry` on the child's states"
const undoAdvice = "a child undoes its own steps, so a call takes no `.undo`: put `.undo` on the child's states"
const joinAdvice =
  "a call has only one child, so `.retry` cannot repeat its join: put `.retry` on the child's states, or on the other branches in `.policy`"

type Form = Parameters<typeof problemsOf>[1]

describe.each([
  ["durable", Trip],
  ["in memory", untyped<typeof Trip>(Outing)]
])("`implement` (%s)", (_, definition) => {
  it.each<[string, Form, string]>([
    ["a retried call", ({ call }) => call.timeout(5).retry(twice), retryAdvice],
    ["a retry before a call's timer", ({ call }) => call.retry(twice).after(5, done), retryAdvice],
    ["an undone call", ({ call }) => call.undo(nothing), undoAdvice],
    [
      "a retried branch",
      ({ split }) => split.policy({ seat: retried }).join(Join.all, done),
      `branch 'seat': ${retryAdvice}`
    ],
    [
      "an undone branch",
      ({ split }) => split.undo({ seat: nothing }).join(Join.all, done),
      `branch 'seat': ${undoAdvice}`
    ],
    ["a retried item", ({ items }) => items.policy(retried).join(Join.all, done), `each item: ${retryAdvice}`],
    ["an undone item", ({ items }) => items.undo(nothing).join(Join.all, done), `each item: ${undoAdvice}`],
    ["a retried join of branches", ({ split }) => split.join(Join.all, done).retry(twice), joinAdvice],
    ["a retried join of items", ({ items }) => items.join(Join.any, done).retry(twice), joinAdvice]
  ])("rejects %s", (_, form, advice) => expect(problemsOf(definition, form)).toEqual([`state 'Go': ${advice}`]))

  it.each<[string, Form]>([
    [
      "a retry and an undo beside a call",
      ({ split }) => split.policy({ fee: retried }).undo({ fee: nothing }).join(Join.all, done)
    ],
    ["a retry after a call's timer", ({ call }) => call.after(5, done).retry(twice)],
    [
      "a retry after the timer of a join with undos",
      ({ undone }) => undone.join(Join.all, done).after(5, done).retry(twice)
    ]
  ])("accepts %s", (_, form) => expect(problemsOf(definition, form)).toEqual([]))
})

it("only a durable workflow rejects a retry after a join with undos", () => {
  const form: Form = ({ undone }) => undone.join(Join.all, done).retry(twice)
  expect(problemsOf(Trip, form)).toEqual([expect.stringContaining("undoes and repeats every branch")])
  expect(problemsOf(untyped(Outing), form)).toEqual([])
})

describe("a retry that skips the work", () => {
  const handlersOf = (log: Array<string>) => {
    const say = (line: string) => Effect.sync(() => void log.push(line))
    const fail = (context: Parameters<typeof done>[0]) =>
      Effect.as(Effect.andThen(say("fail"), Effect.fail("down")), done(context))
    return {
      seat: Seat.implement({ Book: ({ to }) => Effect.as(say("book"), to.Booked()) }),
      call: Trip.task("Go", Workflow.call(Seat, nothing, { Booked: fail })),
      "join of calls": Trip.split("Go", { seat: Workflow.call(Seat, nothing) }).join(Join.all, fail),
      "join with undos": Trip.split("Go", { seat: () => say("book") })
        .journal({ seat: Schema.Void })
        .undo({ seat: () => say("release") })
        .join(Join.all, fail)
    }
  }
  const shared = (Go: unknown) =>
    Trip.implement({ Go: untyped<typeof done>(Go) }, { policy: (step) => step.retry(twice) })
  const afterTimer = (Go: unknown) =>
    Trip.implement({ Go: untyped<typeof done>(untyped<Loose>(Go).after("1 day", done).retry(twice)) })

  describe.each([
    ["is shared", shared],
    ["follows a timer", afterTimer]
  ])("because it %s", (_, implement) => {
    it.live.each(["call", "join of calls", "join with undos"] as const)(
      "lets the first failure of a %s block the run",
      (form) =>
        play(function* () {
          const log: Array<string> = []
          const handlers = handlersOf(log)
          yield* boot(Layer.provide(Durable.layer(implement(handlers[form])), Durable.layer(handlers.seat)))
          const { status } = yield* Effect.provide(
            Effect.flatMap(Durable.start(Trip, undefined), (id) => Effect.delay(Durable.get(Trip, id), "1 hour")),
            Durable.client(Trip)
          )
          expect([status, log]).toEqual(["blocked", ["book", "fail"]])
        })
    )
  })

  it.effect("also skips a stub in place of the call", () =>
    Effect.gen(function* () {
      let attempts = 0
      const Go = Outing.split("Go", { seat: Workflow.call(Seat, nothing) }).join(Join.all, ({ to }) => to.Done())
      const outing = Outing.implement({ Go }, { policy: (step) => step.retry(twice) })
      const seat = () => Effect.suspend(() => Effect.fail(++attempts))
      const stubs = { Go: Testing.branches(Go, { seat: untyped<Effect.Effect<never>>(seat) }) }
      yield* Effect.provide(
        Testing.run(outing, undefined, { stubs }),
        Durable.layer(handlersOf([]).seat).pipe(Layer.provide(MemoryJournal.layer))
      )
      expect(attempts).toBe(1)
    })
  )
})
