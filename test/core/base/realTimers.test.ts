/** The engine recognises each test runner's fake timers, and keeps its fibers running on the real ones. */
import nodeTimers from "node:timers"
import { Context } from "effect"
import { afterEach, describe, expect, it, vi } from "vitest"
import * as loaded from "../../../src/core/base/realTimers.ts"

afterEach(() => {
  // Vitest remembers the globals that it sees at its first call about timers, so the stubs must go first.
  vi.unstubAllGlobals()
  vi.useRealTimers()
  vi.restoreAllMocks()
})

const real = { setTimeout, setImmediate }
const nextTurn = () => new Promise((resolve) => real.setImmediate(resolve))

/** Timers that never fire, and look like those of each test runner. */
const fakes = {
  Sinon: () => Object.assign(() => 0, { clock: {} }),
  "Jest's legacy mode": () => Object.assign(() => 0, { _isMockFunction: true }),
  "node:test": () => Object.defineProperty(() => 0, "name", { value: "bound #setTimeout" })
}

let copies = 0

/** Loads the module again, so that it sees the timers that are installed now. */
const importAgain = (): Promise<typeof loaded> => import(`../../../src/core/base/realTimers.ts?copy=${++copies}`)

it("with real timers, the engine keeps Effect's scheduler and sets a single immediate", () => {
  const immediates: Array<() => void> = []
  vi.stubGlobal("setImmediate", (task: () => void) => immediates.push(task))
  const task = () => {}
  loaded.setRealImmediate(task)
  expect(immediates).toEqual([task])
  expect(loaded.hasFakeTimers()).toBe(false)
  expect(loaded.realSchedulerServices()).toBe(Context.empty())
})

it("a host without `setImmediate`, such as a browser, has no fake timers", () => {
  vi.stubGlobal("setImmediate", undefined)
  expect(loaded.hasFakeTimers()).toBe(false)
})

describe.each(Object.entries(fakes))("the fakes of %s", (_, fake) => {
  it.each(["setTimeout", "setImmediate"])("are bypassed if they replace `%s`", async (name) => {
    vi.stubGlobal(name, fake())
    const task = vi.fn()
    const seen = [loaded.hasFakeTimers(), loaded.realSchedulerServices() === Context.empty()]
    const timers = loaded.realTimers()
    loaded.setRealImmediate(task)
    vi.unstubAllGlobals()
    await nextTurn()
    await nextTurn()
    expect(seen).toEqual([true, false])
    expect(timers).toMatchObject(real)
    expect(task).toHaveBeenCalledOnce()
  })
})

describe("under Vitest's fake timers", () => {
  it.each(["the fake timers", "the event loop"])(
    "a task runs once, whichever comes first (first: %s)",
    async (first) => {
      vi.useFakeTimers()
      const task = vi.fn()
      loaded.setRealImmediate(task)
      if (first === "the fake timers") vi.advanceTimersByTime(0)
      else await nextTurn()
      expect([task.mock.calls.length, vi.getTimerCount()]).toEqual([1, 0])
      await nextTurn()
      expect(task).toHaveBeenCalledOnce()
    }
  )
})

describe("if the timers were faked before the import", () => {
  const importFaked = (builtIn: object | undefined) => {
    vi.stubGlobal("setImmediate", fakes.Sinon())
    vi.spyOn(process, "getBuiltinModule").mockReturnValue(builtIn)
    return importAgain()
  }

  it("the real ones come from `node:timers`", async () => {
    expect((await importFaked(nodeTimers)).realTimers()).toMatchObject(real)
  })

  it.each([
    ["has no `node:timers`", undefined],
    ["has faked `node:timers` too", { ...nodeTimers, setTimeout: fakes.Sinon() }]
  ])("the engine asks for real timers, and uses them once they are back (the host: %s)", async (_, builtIn) => {
    const copy = await importFaked(builtIn)
    expect(copy.realTimers).toThrow("Fake timers were on before Sluice was imported")
    expect(copy.realSchedulerServices()).toBe(Context.empty())
    vi.unstubAllGlobals()
    expect(copy.realTimers()).toMatchObject(real)
  })
})
