/** With `early: "drop"`, a burst of signals has the same result as the same signals sent slowly. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { createActor, createMachine } from "xstate"
import { untyped } from "../../../support/loose.ts"
import { numberOf } from "../../../support/seeds.ts"
import { hasSystem, shareOneIn, system } from "../../../support/shares.ts"
import {
  anyMachine,
  anyMachineWithoutWork,
  build,
  listens,
  type Machine,
  predict,
  type Result,
  reactionOf,
  type State
} from "./bursts.ts"
import { type Place, playIn } from "./places.ts"

type Pace = "slowly" | "in a burst" | "while no worker runs"

const sendBurst = (machine: Machine, place: Place, pace: Pace): Promise<Result> => {
  const calls: Array<string> = []
  return playIn(place, build(machine, calls), function* ({ replies, send, state, whileDown }) {
    const sendAll = Effect.forEach(machine.sent, (name) =>
      Effect.andThen(send(name), pace === "slowly" ? settle : Effect.void)
    )
    yield* pace === "while no worker runs" ? whileDown(sendAll) : sendAll
    yield* settle
    return { calls: [...calls], replies: [...replies], state: yield* state }
  })
}

const settle = Effect.sleep("15 seconds")

/** A delayed state's `.on` handlers are active during the delay, which the model does not know. */
const isPredictable = ({ shared, states }: Machine): boolean =>
  states.every(({ kind, next }) => {
    const target = states.find(({ name }) => name === next.to)!
    return (
      kind !== "delay" || !(target.kind === "on" || target.kind === "cleanUp" || (target.kind === "wait" && shared))
    )
  })

const machines = anyMachine.filter(isPredictable)
const numRuns = numberOf("SLUICE_CASES") ?? (hasSystem ? 40 : 25)

const cases: ReadonlyArray<readonly [Place, Pace]> = [
  ["memory", "in a burst"],
  ["memory", "slowly"],
  ["a journal", "slowly"],
  ["a journal", "while no worker runs"],
  ["a journal", "in a burst"],
  ["a slow journal", "in a burst"],
  ["a slow journal", "while no worker runs"],
  ["a child in a slow journal", "in a burst"],
  ["browser storage", "while no worker runs"],
  ["an encrypted journal", "while no worker runs"],
  ["a forEach item in a slow journal", "while no worker runs"],
  ["a child in a slow journal", "while no worker runs"],
  ["a forEach item in a slow journal", "in a burst"]
]

it.each(shareOneIn(3)(cases))("in %s, signals that are sent %s are handled one after the other", (place, pace) =>
  fc.assert(
    fc.property(machines, async (machine) => {
      expect(await sendBurst(machine, place, pace)).toEqual(predict(machine, pace !== "slowly"))
    }),
    { numRuns }
  )
)

const playXState = (machine: Machine): Pick<Result, "calls" | "state"> => {
  const calls: Array<string> = []
  const react = (state: State, signal: string) => {
    const reaction = reactionOf(machine, state, signal)
    const actions = ({ event }: { event: { index: number } }) => calls.push(`${event.index} ${state.name}`)
    return reaction === undefined ? [] : [[signal, { target: reaction.to, actions }]]
  }
  const configOf = (state: State) =>
    listens(state)
      ? { on: Object.fromEntries(Object.keys(machine.signals).flatMap((signal) => react(state, signal))) }
      : { always: state.next.to }
  const states = Object.fromEntries(machine.states.map((state) => [state.name, configOf(state)]))
  const actor = createActor(createMachine(untyped<{}>({ initial: "S0", states }))).start()
  for (const [index, type] of machine.sent.entries()) actor.send({ type, index })
  return { calls, state: String(actor.getSnapshot().value) }
}

system.describe("beside XState", () => {
  /** XState keeps no events, and its counterpart of a state that returns immediately is `always`. */
  const likeXState = anyMachineWithoutWork.map(
    (machine): Machine => ({
      ...machine,
      signals: Object.fromEntries(
        Object.entries(machine.signals).map(([name, one]) => [name, { ...one, isKept: false }])
      )
    })
  )

  it("a burst calls the same handlers as XState's events, although XState's handlers are all synchronous", () =>
    fc.assert(
      fc.property(likeXState, async (machine) => {
        expect(await sendBurst(machine, "memory", "in a burst")).toMatchObject(playXState(machine))
      }),
      { numRuns: numRuns * 5 }
    ))
})
