/** Runs that signal each other from their handlers must not overflow the stack, however long the chain is. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Schema } from "effect"
import { Join, Workflow } from "sluice"

class Link extends Workflow.define("Link")
  .signals({ Token: {}, Count: { reply: Schema.Int } })
  .state("Idle", Schema.Int, ["Done"])
  .exit("Done")
  .start("Idle") {}

const waiting = Link.task("Idle", () => Effect.never)

type Pass = (index: number) => Effect.Effect<unknown>

const links = {
  waits: (pass: Pass) => Link.wait("Idle", { Token: ({ payload, to }) => Effect.as(pass(payload), to.Done()) }),
  "waits with a deadline": (pass: Pass) => links.waits(pass).after("1 hour", ({ to }) => to.Done()),
  "`.on` handlers": (pass: Pass) => waiting.on({ Token: ({ payload, to }) => Effect.as(pass(payload), to.Done()) }),
  branches: (pass: Pass) =>
    Link.split("Idle", { token: Workflow.signal("Token") }).join(Join.all, ({ payload, to }) =>
      Effect.as(pass(payload), to.Done())
    )
}

const forkAll = (link: Workflow.Workflow<typeof Link, never, never>, length: number) =>
  Effect.tap(
    Effect.forEach(Array(length).keys(), (index) => link.fork(index, { id: String(index) })),
    Effect.yieldNow
  )

describe.each(Object.entries(links))("a chain of %s", (_, makeIdle) => {
  const startChain = Effect.fnUntraced(function* (length: number) {
    const passed: Array<number> = []
    const pass: Pass = (index) =>
      Effect.suspend(() =>
        passed.push(index) < length ? Effect.orDie(link.signal(String(index + 1), "Token")) : Effect.void
      )
    const link = Link.implement({ Idle: makeIdle(pass) })
    const runs = yield* forkAll(link, length)
    yield* link.signal("0", "Token")
    return { passed, runs }
  })

  it.live("passes a token through 1,500 runs", () =>
    Effect.gen(function* () {
      const { passed, runs } = yield* startChain(1500)
      yield* Fiber.joinAll(runs.map(({ fiber }) => fiber))
      expect(passed).toEqual([...Array(1500).keys()])
    })
  )

  it.live("passes a token through 128 runs before `signal` returns", () =>
    Effect.map(startChain(128), ({ passed }) => expect(passed).toHaveLength(128))
  )
})

it.live("the replies return along a chain of 1,500 requests", () =>
  Effect.gen(function* () {
    const countFrom = (index: number): Effect.Effect<number> =>
      index < 1500 ? Effect.orDie(link.signal(String(index), "Count")) : Effect.succeed(0)
    const link = Link.implement({
      Idle: Link.wait("Idle", {
        Count: ({ payload, to }) => Effect.map(countFrom(payload + 1), (count) => to.Done().reply(count + 1))
      })
    })
    yield* forkAll(link, 1500)
    expect(yield* countFrom(0)).toBe(1500)
  })
)

it.live.each(["Close", "Ask"] as const)(
  "`%s` is judged by the state that the signal before it leads to, in any link",
  (last) =>
    Effect.gen(function* () {
      class Valve extends Workflow.define("Valve")
        .signals({ Open: {}, Close: { early: "drop" }, Ask: { reply: Schema.Void } })
        .state("Shut", Schema.Int, ["Open"])
        .state("Open", Schema.Int, ["Done"])
        .exit("Done")
        .start("Shut") {}
      const operate = (index: number): Effect.Effect<unknown> => {
        const id = String(index)
        const sendLast = () => (last === "Ask" ? valve.signal(id, "Ask") : valve.signal(id, "Close"))
        return index < 600 ? Effect.orDie(Effect.andThen(valve.signal(id, "Open"), sendLast)) : Effect.void
      }
      const valve = Valve.implement({
        Shut: Valve.wait("Shut", { Open: ({ payload, to }) => to.Open(payload) }),
        Open: Valve.wait("Open", {
          Close: ({ payload, to }) => Effect.as(operate(payload + 1), to.Done()),
          Ask: ({ payload, to }) => Effect.as(operate(payload + 1), to.Done().reply())
        })
      })
      const runs = yield* Effect.forEach(Array(600).keys(), (index) => valve.fork(index, { id: String(index) }))
      yield* Effect.andThen(Effect.yieldNow, operate(0))
      yield* Effect.forEach(Array(50), () => Effect.yieldNow)
      expect(yield* Effect.forEach(runs, ({ state }) => state)).toEqual(Array(600).fill("Done"))
    })
)

it.live(
  "in any link, signals keep their order, a repeated id counts once, and signals after the chain still arrive",
  () =>
    Effect.gen(function* () {
      class Relay extends Workflow.define("Relay")
        .signals({ Token: {}, Note: { payload: Schema.String } })
        .state("Idle", Schema.Int, ["Done"])
        .exit("Done")
        .start("Idle") {}
      const notes = Array.from({ length: 200 }, () => "")
      const passTo = (index: number): Effect.Effect<unknown, unknown> =>
        index === notes.length
          ? Effect.void
          : Effect.andThen(
              relay.signal(String(index), "Token"),
              Effect.forEach(["a", "a", "b"], (id) => relay.signal(String(index), "Note", id, { id }))
            )
      const relay = Relay.implement({
        Idle: Relay.wait("Idle", {
          Token: ({ payload, stay }) => Effect.as(Effect.orDie(passTo(payload + 1)), stay()),
          Note: ({ payload, signal, stay, to }) => {
            notes[payload] += signal
            return signal === "c" ? to.Done() : stay()
          }
        })
      })
      const runs = yield* Effect.forEach(notes.keys(), (index) => relay.fork(index, { id: String(index) }))
      yield* Effect.andThen(Effect.yieldNow, passTo(0))
      yield* Effect.forEach(Array(50), () => Effect.yieldNow)
      for (const run of runs) yield* run.signal("Note", "c")
      yield* Effect.forEach(Array(50), () => Effect.yieldNow)
      expect(notes).toEqual(Array(200).fill("abc"))
    })
)
