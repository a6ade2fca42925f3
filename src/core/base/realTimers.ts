/** Timers that work while a test has replaced the global ones, as `useFakeTimers` of Vitest and Jest does. */
import { Context, Scheduler } from "effect"

type Timer = (task: () => void, millis?: number) => unknown

interface Timers {
  readonly setTimeout: Timer
  readonly clearTimeout: (timer: unknown) => void
  readonly setImmediate?: Timer | undefined
  readonly clearImmediate?: ((timer: unknown) => void) | undefined
}

interface Host extends Timers {
  readonly process?: { getBuiltinModule?(name: "node:timers"): Timers | undefined }
}

// The types of the library do not describe its host.
const host = globalThis as unknown as Host

/** The first mark is that of Sinon's timers, which both runners use. The second is that of Jest's legacy timers. */
const isFake = (timer: Timer | undefined): boolean =>
  timer !== undefined && ("clock" in timer || "_isMockFunction" in timer)

const areFake = ({ setImmediate, setTimeout }: Timers): boolean => isFake(setTimeout) || isFake(setImmediate)

const copyIfReal = (timers: Timers | undefined): Timers | undefined =>
  timers === undefined || areFake(timers)
    ? undefined
    : {
        setTimeout: timers.setTimeout,
        clearTimeout: timers.clearTimeout,
        setImmediate: timers.setImmediate,
        clearImmediate: timers.clearImmediate
      }

const atLoad: Timers | undefined = /* @__PURE__ */ copyIfReal(host)

const findReal = (): Timers | undefined => atLoad ?? copyIfReal(host.process?.getBuiltinModule?.("node:timers"))

export const hasFakeTimers = (): boolean => areFake(host)

const canBypass = (): boolean => hasFakeTimers() && findReal() !== undefined

/** Returns real timers. Throws if none are left. */
export const realTimers = (): Timers => {
  const timers = findReal() ?? copyIfReal(host)
  if (timers !== undefined) return timers
  throw new Error(
    "Fake timers were on before Sluice was imported, so it would wait for ever: call `useFakeTimers` in `beforeEach`, or `useRealTimers` in this test"
  )
}

/** Calls a task in the next turn of the event loop, or when the test advances its fake timers, if that is earlier. */
const inNextTurn = (task: () => void): (() => void) => {
  const cancel = (): void => {
    for (const clear of clears) clear()
  }
  const clears = [realTimers(), host].map((timers) => {
    const { clearTimeout, setTimeout, clearImmediate = clearTimeout, setImmediate = setTimeout } = timers
    const timer = setImmediate(() => {
      cancel()
      task()
    })
    return () => clearImmediate(timer)
  })
  return cancel
}

/** Returns the services with which fibers continue under fake timers. Their sleeps still follow those timers. */
export const despiteFakeTimers = (): Context.Context<never> =>
  canBypass() ? Context.make(Scheduler.Scheduler, new Scheduler.MixedScheduler("async", inNextTurn)) : Context.empty()

/** `setImmediate` that fake timers do not hold back. */
export const soon = (task: () => void): void => void (canBypass() ? inNextTurn(task) : host.setImmediate!(task))
