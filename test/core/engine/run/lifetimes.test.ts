/** Tests what "How long things live" in docs/reference/handlers.md says, because programs may rely on it. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Pool, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { Handler } from "sluice/types"
import { passing } from "../../../support/processes.ts"

class Line extends Workflow.define("Line")
  .signal("Ask")
  .state("A", Schema.Void, ["B"])
  .state("B", Schema.Void, ["Done"])
  .exit("Done")
  .start("A") {}

type First = Handler<typeof Line, "A", "B", unknown, never>

let log: Array<string> = []
const say = (line: string) => Effect.sync(() => void log.push(line))
const next = ({ to }: Pick<Workflow.Context<typeof Line, "A">, "to">) =>
  Effect.as(Effect.delay(say("chosen"), 10), to.B())

const expectLog = (A: First, expected: string, signalCount = 1) =>
  Effect.gen(function* () {
    log = []
    const run = yield* Line.implement({ A, B: ({ to }) => Effect.as(Effect.delay(say("B"), 1), to.Done()) }).fork(
      undefined,
      { timeout: "1 hour" }
    )
    yield* Effect.replicateEffect(Effect.delay(run.signal("Ask"), 1), signalCount)
    yield* Effect.catch(Effect.flatten(run.await), (error) => say(Object(error)._tag))
    expect(log.join(" ")).toBe(expected)
  }).pipe(passing)

describe("a resource and a `forkChild` fiber", () => {
  const begin = Effect.andThen(
    Effect.addFinalizer(() => say("resource")),
    Effect.forkChild(Effect.ensuring(Effect.never, say("fiber")), { startImmediately: true })
  )
  const task = Line.task("A", (context) => Effect.andThen(begin, next(context)))

  it.live.each<[string, First, string]>([
    ["a task", task, "chosen resource B fiber"],
    ["a task with a timeout", task.timeout(100), "chosen fiber resource B"],
    ["a task with a timer", task.after(100, next), "chosen fiber resource B"],
    ["a branch", Line.split("A", { a: () => Effect.asVoid(begin) }).join(Join.all, next), "fiber resource chosen B"],
    [
      "a poll",
      Line.poll("A", (context) => (log.length === 0 ? Effect.as(begin, context.pending) : next(context)), {
        schedule: 1
      }),
      "resource chosen B fiber"
    ],
    [
      "a wait's handler",
      Line.wait("A", { Ask: ({ stay }) => Effect.as(begin, stay()) }).after(5, next),
      "chosen resource B fiber"
    ],
    [
      "an `.on` handler",
      Line.task("A", next).on({ Ask: ({ stay }) => Effect.as(begin, stay()) }),
      "resource chosen fiber B"
    ]
  ])("end when the manual says: %s", ([, handler, expected]) => expectLog(handler, expected))
})

describe("a signal handler that hangs", () => {
  const working = Line.task("A", next)
  it.live("is ended by a `.timeout` that follows it", () =>
    expectLog(working.on({ Ask: () => Effect.never }).timeout(5), "StateTimeout")
  )
  it.live("is not ended by a `.timeout` that precedes it", () =>
    expectLog(working.timeout(5).on({ Ask: () => Effect.never }), "RunTimeout")
  )
  it.live("is ended by its own `Effect.timeout`", () =>
    expectLog(working.on({ Ask: () => Effect.timeout(Effect.never, 5) }), "TimeoutError")
  )
  it.live("is ended and repeated if it is a wait's own", () =>
    expectLog(
      Line.wait("A", { Ask: () => Effect.andThen(say("call"), Effect.never) })
        .after(100, next)
        .timeout(5)
        .retry({ times: 1 }),
      "call call StateTimeout"
    )
  )
})

it.live("a wait's deadline is covered by `.timeout` and `.retry`", () =>
  expectLog(
    Line.wait("A", {})
      .after(1, (context) => Effect.andThen(say("call"), next(context)))
      .timeout(5)
      .retry({ times: 1 }),
    "call call StateTimeout",
    0
  )
)

it.live.each([
  { isScoped: false, expected: "got got got RunTimeout" },
  { isScoped: true, expected: "got got got got chosen B" }
])("a wait's handlers empty a pool of three unless they are scoped (scoped: $isScoped)", ({ expected, isScoped }) =>
  Effect.flatMap(Pool.make({ acquire: Effect.void, size: 3 }), (pool) => {
    const borrow = Effect.andThen(Pool.get(pool), say("got"))
    return expectLog(
      Line.wait("A", { Ask: ({ stay }) => Effect.as(isScoped ? Effect.scoped(borrow) : borrow, stay()) }).after(
        100,
        next
      ),
      expected,
      4
    )
  })
)
