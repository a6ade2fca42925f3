/** Turns a seed of the simulator into a workflow, its bank and a scenario, without the simulator's processes and oracles. */
import { Clock, Effect, Fiber, Layer, Struct } from "effect"
import { Dice } from "../life/Dice.ts"
import { generate } from "../life/generate.ts"
import { allSteps, hasBranches, type Life, needsApproval, type Step } from "../life/Life.ts"
import { application } from "../program/application.ts"
import { Diary } from "../program/Diary.ts"
import { defineChild } from "../program/definitions.ts"
import { provideGuards } from "../program/guards.ts"
import { type Business, hasGrace, Program } from "../program/Program.ts"
import { Table } from "../program/Table.ts"
import { Bank } from "../world/Bank.ts"
import { Books } from "../world/Books.ts"
import { Process, World } from "../world/World.ts"

export interface Scenario {
  readonly life: Life
  readonly signals: ReadonlyArray<{ readonly at: number; readonly signal: string; readonly payload: string }>
  readonly cancelAt: number | undefined
  /** What the operator does with each blocked run. Before a retry, the bank recovers. Without one, a block is the end. */
  readonly operator: "retry" | "cancel" | "wait" | undefined
}

/** The bank answers async branches in no time, so their race would be a tie, which each journal may break in its own way. */
const withoutTies = (step: Step): Step => ({
  ...(hasBranches(step) ? Struct.omit(step, ["async"]) : step),
  ...(step.child && { child: { ...step.child, steps: step.child.steps.map(withoutTies) } })
})

export const scenarioOf = (seed: number): Scenario => {
  const generated = generate(seed, { journal: "memory" })
  const dice = new Dice(seed, [])
  const life: Life = {
    ...Struct.pick(generated, ["faults", "phases", "runTimeout", "appends", "stream", "zod", "extra"]),
    steps: generated.steps.map(withoutTies)
  }
  // Signals and cancellations come at odd times, so that they never tie with a timer or an answer of the bank.
  const signals = life.steps
    .filter(needsApproval)
    .flatMap(({ id }) =>
      dice.some(0, 2, (n) => ({ at: dice.pick([1003, 20_003, 70_003]) + n, signal: `Ok${id}`, payload: `ok${n}` }))
    )
  return {
    life,
    signals,
    cancelAt: dice.pick([57, 257, 1507, 9007, 50_007, ...Array<undefined>(8)]),
    operator: dice.pick([undefined, "retry", "retry", "cancel", "wait"])
  }
}

/** A world that lives on the clock of its handlers. */
class HostedWorld extends World {
  private lastClock: Clock.Clock | undefined

  /** After an `await`, a handler has no fiber. */
  private get clock(): Clock.Clock {
    this.lastClock = Fiber.getCurrent()?.getRef(Clock.Clock) ?? this.lastClock
    return this.lastClock!
  }

  override get now(): number {
    return this.clock.currentTimeMillisUnsafe()
  }

  /** Serves an async handler's request. The test kit's clock stops while a Promise is pending, so that takes no time. */
  override fork<A, E>(request: Effect.Effect<A, E>): Fiber.Fiber<A, E> {
    return Effect.runFork(Effect.provideService(request, Clock.Clock, { ...this.clock, sleep: () => Effect.void }))
  }
}

class HostedProgram extends Program {
  /** A charge with a grace period outlives its handler, as in the simulator, but stays on the handler's clock. */
  override charge(...[step, request]: Parameters<Program["charge"]>) {
    const paying = this.business.bank.pay({ ...request, undo: step.undo, by: this.process })
    return {
      request: hasGrace(step)
        ? Effect.flatMap(Effect.forkDetach(paying, { startImmediately: true }), Fiber.join)
        : paying
    }
  }
}

const noOracle = new Proxy({}, { get: () => () => undefined })

export const makeShop = (life: Life) => {
  const world = new HostedWorld(life)
  const bank = new Bank(world)
  const books = new Books(bank)
  const table = new Table(life)
  const oracles = {
    overtaking: noOracle,
    runs: noOracle,
    stops: noOracle,
    pauses: noOracle,
    unloading: noOracle,
    timeouts: noOracle
  }
  // The handlers only report to the oracles, and never call `api`.
  const business = { world, bank, books, table, diary: new Diary(), ...oracles } as unknown as Business
  const release = { steps: life.steps, version: 1 }
  const process = new Process(0)
  return {
    ...application(new HostedProgram(business, release, process)),
    Children: allSteps(life.steps).flatMap((step) => (step.child ? [defineChild(world, step)] : [])),
    world,
    input: { path: "o-1", looped: [], fee: 0, rows: table.all(release) },
    services: Layer.mergeAll(books.layer(process), provideGuards(life, Layer.effectContext(Effect.context()))),
    ledger: () => bank.payments.map(({ id, refundedBy }) => `${id} is ${refundedBy ? "refunded" : "paid"}`).sort()
  }
}
