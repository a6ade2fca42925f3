import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { toPromise } from "sluice/promise"
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest"

const make = (name: string) => {
  class Echo extends Workflow.define(`Awaited ${name}` as "Awaited")
    .signal("Stop", Schema.Void)
    .state("Say", Schema.String, ["Said"])
    .exit("Said", Schema.String)
    .start("Say") {}
  return { Echo, echo: Echo.implement({ Say: ({ payload, to }) => to.Said(payload) }) }
}

const calls: Record<string, (made: ReturnType<typeof make>) => unknown> = {
  run: ({ echo }) => echo.run("a"),
  fork: ({ echo }) => echo.fork("a"),
  step: ({ echo }) => echo.step("Say", "a"),
  signal: ({ echo }) => echo.signal("r-1", "Stop"),
  "run of a definition": ({ Echo }) => Echo.run("a"),
  "Durable.start": ({ Echo }) => Durable.start(Echo, "a"),
  "Durable.cancel": ({ Echo }) => Durable.cancel(Echo, "r-1")
}

describe("awaiting an Effect by mistake", () => {
  const lines: Array<string> = []
  beforeEach(() => {
    lines.length = 0
    vi.useFakeTimers()
    vi.spyOn(console, "log").mockImplementation((...parts) => lines.push(parts.join(" ")))
  })
  afterEach(() => {
    vi.useRealTimers()
    vi.restoreAllMocks()
  })

  it.each(Object.entries(calls))(
    "a single warning says that an awaited Effect has not run, and gives the source location (awaited call: %s)",
    async (name, call) => {
      const made = make(name)
      await call(made)
      await call(made)
      vi.runAllTimers()
      expect(lines).toEqual([
        expect.stringMatching(/was awaited, and has not run.*toPromise.*warnIfAwaited\.test\.ts/s)
      ])
    }
  )

  it("no warning is logged if an async function returns an Effect that its caller then runs", async () => {
    const { echo } = make("returned")
    const prepare = async () => echo.run("a")
    const effect = await prepare()
    expect(Effect.isEffect(effect)).toBe(true)
    expect(await toPromise(effect)).toEqual({ _tag: "Said", payload: "a" })
    await Promise.resolve(effect)
    expect(vi.getTimerCount()).toBe(0)
  })
})
