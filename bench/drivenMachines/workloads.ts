/** Drives many machines through the same script, and measures what each of them costs. */
import assert from "node:assert/strict"
import { Effect, type Scope } from "effect"
import { cpuNanos } from "../harness.ts"
import { type Amount, counterReplies, counters } from "./counter.ts"
import type { Machine, Start } from "./Machine.ts"
import { type Response, sipClients, sipCounts } from "./sip.ts"
import { advanceTime } from "./timers.ts"
import { type Command, toggleCounts, toggles } from "./toggle.ts"

/** What one machine costs. */
export interface Cost {
  /** From its start to its end. */
  readonly cpuMicros: number
  /** The heap while it first waits with a timer. */
  readonly bytes: number
  /** The heap after its further signals, while it still waits. */
  readonly laterBytes: number
}

type Step<Message> = (machines: ReadonlyArray<Machine<Message>>) => Effect.Effect<unknown, unknown>

/** The heap is measured after `opening`, and after `middle`. */
type Script<Message> = Record<"opening" | "middle" | "ending", ReadonlyArray<Step<Message>>>

const pass = (millis: number) => () => Effect.promise(() => advanceTime(millis))

const sendToAll =
  <Message>(message: Message): Step<Message> =>
  (machines) =>
    Effect.andThen(
      Effect.forEach(machines, ({ send }) => send(message), { discard: true }),
      pass(20)
    )

const heapBytes = (): number => {
  globalThis.gc!()
  return process.memoryUsage().heapUsed
}

const play = Effect.fnUntraced(function* <Message>(start: Start<Message>, count: number, script: Script<Message>) {
  const machines: Array<Machine<Message>> = []
  const startAll = () =>
    Effect.whileLoop({
      while: () => machines.length < count,
      body: () => start,
      step: (machine) => void machines.push(machine)
    })
  const joinAll = () => Effect.forEach(machines, ({ join }) => join, { discard: true })
  // The collections that `heapBytes` forces are not timed.
  let nanos = 0
  const time = Effect.fnUntraced(function* (steps: ReadonlyArray<Step<Message> | typeof startAll>) {
    const startNanos = cpuNanos()
    for (const step of steps) yield* step(machines)
    nanos += cpuNanos() - startNanos
  })
  const emptyBytes = heapBytes()
  yield* time([startAll, pass(0), ...script.opening])
  const bytes = (heapBytes() - emptyBytes) / count
  yield* time(script.middle)
  const laterBytes = (heapBytes() - emptyBytes) / count
  yield* time([...script.ending, joinAll])
  return { cpuMicros: nanos / 1000 / count, bytes, laterBytes } satisfies Cost
})

type Workload = (count: number) => Effect.Effect<Cost, unknown, Scope.Scope>

/** A transaction sends its request three times, and then gets the responses 100, 200 and 200. */
const sip =
  (start: Start<Response>): Workload =>
  (count) =>
    Effect.tap(
      play(start, count, {
        opening: [],
        middle: [pass(1600), ...[100, 200, 200].map((status) => sendToAll({ status }))],
        ending: [pass(6000)]
      }),
      () => Effect.sync(() => assert.deepEqual(sipCounts, { sent: 3 * count, delivered: count }))
    )

/** A toggle is switched on, gets an even number of further signals, times out, and is stopped. */
const toggle =
  (start: Start<Command>, furtherSignals: number): Workload =>
  (count) =>
    Effect.tap(
      play(start, count, {
        opening: [sendToAll("Toggle")],
        middle: Array.from({ length: furtherSignals }, () => sendToAll("Toggle")),
        ending: [pass(31_000), sendToAll("Stop")]
      }),
      () =>
        Effect.sync(() =>
          assert.deepEqual(toggleCounts, { switchedOn: (1 + furtherSignals / 2) * count, timedOut: count })
        )
    )

/** A counter is asked 20 times to add 1, so its replies add up to 210. */
const counter =
  (start: Start<Amount>): Workload =>
  (count) =>
    Effect.tap(
      play(start, count, {
        opening: [sendToAll<Amount>(1)],
        middle: Array.from({ length: 19 }, () => sendToAll<Amount>(1)),
        ending: [sendToAll<Amount>("Stop")]
      }),
      () => Effect.sync(() => assert.equal(counterReplies.sum, 210 * count))
    )

export const furtherToggleSignals = 18

export const workloads = {
  sip: sip(sipClients.fork),
  sipInEffect: sip(sipClients.effect),
  sipInXState: sip(sipClients.xstate),
  counter: counter(counters.fork),
  counterInEffect: counter(counters.effect),
  counterInXState: counter(counters.xstate),
  toggle: toggle(toggles.fork, furtherToggleSignals),
  toggleWithOn: toggle(toggles.forkWithOn, furtherToggleSignals),
  toggleInEffect: toggle(toggles.effect, furtherToggleSignals),
  toggleInXState: toggle(toggles.xstate, furtherToggleSignals),
  toggleInPhase: toggle(toggles.forkInPhase, furtherToggleSignals),
  asyncToggle: toggle(toggles.forkAsync, furtherToggleSignals),
  toggleWithWork: toggle(toggles.forkWithWork, furtherToggleSignals),
  toggleWithEvents: toggle(toggles.forkWithEvents, furtherToggleSignals),
  toggleWithPayloads: toggle(toggles.forkWithPayloads, furtherToggleSignals),
  toggleWithSnapshots: toggle(toggles.forkWithSnapshots, furtherToggleSignals),
  toggleAsPromise: toggle(toggles.runAsPromise, furtherToggleSignals),
  toggleWithId: toggle(toggles.runWithId, furtherToggleSignals),
  // Enough signals to fill the handle's buffer of events.
  oldToggle: toggle(toggles.forkWithEvents, 400)
}

export type WorkloadName = keyof typeof workloads
