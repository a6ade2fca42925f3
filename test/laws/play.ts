/** Executes a test case once, injecting its disturbance at one chosen point. */
import { Cause, Effect, Exit } from "effect"
import type { Cell } from "./cells.ts"
import { beginningOf, type Circumstance, circumstances, isRequest, type Sending } from "./circumstances.ts"
import { DurableService } from "./DurableService.ts"
import { type Disturbance, disturbances } from "./disturbances.ts"
import type { Journal } from "./journals.ts"
import { type Place, places } from "./places.ts"
import { type End, type Service, startInMemory } from "./services.ts"
import { type Sent, World } from "./World.ts"

export interface Play {
  readonly scenario: Cell
  readonly hasJournal: boolean
  readonly world: World
  readonly end: End
}

/** How long to wait for the run to end. */
const maxRunSeconds = 2000

const scriptOf = (scenario: Cell): ReadonlyArray<Sending> => {
  const circumstance: Circumstance = circumstances[scenario.circumstance]
  const { signals = [] }: Place = places[scenario.place]
  const own = signals.map((sending, n) => (circumstance.isEarly ? { ...sending, at: n - 5 } : sending))
  return [...circumstance.signals, ...own]
    .map((sending) => ({ ...sending, at: beginningOf(circumstance) + sending.at }))
    .sort((one, other) => one.at - other.at)
}

const send = (world: World, service: Service, sending: Sending) =>
  Effect.gen(function* () {
    const sent: Sent = { ...sending, at: world.time.now }
    world.sent.push(sent)
    const what = yield* Effect.match(service.send(sending), {
      onFailure: ({ _tag }) => _tag,
      onSuccess: (reply) => (isRequest(sending) ? (`reply ${reply}` as const) : "accepted")
    })
    sent.told = { at: world.time.now, what }
  })

const direct = (world: World, scenario: Cell, journal: Journal | undefined, moment: string | undefined) =>
  Effect.gen(function* () {
    const { facts, time } = world
    const service = yield* journal ? new DurableService(world, scenario, journal).start : startInMemory(world, scenario)
    const { strike }: Disturbance = disturbances[scenario.disturbance]
    world.disturb = (reached) => {
      if (reached !== moment) return Effect.void
      facts.struck = time.now
      return strike(service)
    }
    const script = Effect.forEach(scriptOf(scenario), (sending) =>
      Effect.andThen(time.sleepUntil(sending.at), Effect.forkScoped(send(world, service, sending)))
    )
    yield* Effect.forkScoped(script)
    yield* Effect.timeoutOption(service.ended, maxRunSeconds * 1000)
    // Leave time for senders to learn that the run has ended, and for a killed process to be replaced.
    yield* Effect.andThen(time.sleepUntil(facts.gap?.from ?? 0), Effect.sleep("5 seconds"))
    world.disturb = () => Effect.void
    return yield* service.read
  }).pipe(Effect.scoped)

export const playCell = async (scenario: Cell, journal: Journal | undefined, moment?: string): Promise<Play> => {
  const world = new World()
  const exit = await world.time.run(direct(world, scenario, journal, moment))
  const broken = (reason: string): End => ({ result: "broken", reason, booked: [] })
  const end =
    exit === undefined
      ? broken("the fibers spin or hang")
      : Exit.match(exit, { onSuccess: (end) => end, onFailure: (cause) => broken(Cause.pretty(cause)) })
  return { scenario, hasJournal: journal !== undefined, world, end }
}
