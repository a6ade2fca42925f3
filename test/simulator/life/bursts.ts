/** Adds bursts of `drop` signals, with crashes, deploys, outages, pauses and slow writes between the signals. */
import type { Dice } from "./Dice.ts"
import { type BurstAct, burstStep, type Event, type Life } from "./Life.ts"

const burst = (dice: Dice): ReadonlyArray<BurstAct> => {
  const conversation = ["Answer", ...dice.some(0, 2, () => "Say" as const), "Bye"] as const
  const acts = conversation.flatMap((act): ReadonlyArray<BurstAct["act"]> => {
    if (dice.has("act=pause", 0.06)) return ["pause", act]
    return dice.next() < 0.3 ? [dice.pick(["Answer", "Say", "Bye"]), act] : [act]
  })
  return acts.map((act, index) => ({
    act,
    ...dice.features<BurstAct>({
      request: [act === "pause" ? 0 : 0.4],
      local: [0.4],
      // The longest gaps let the run be parked.
      after: index === 0 ? [0.7, 1000, 8000, 20_000] : [0.3, 10, 100, 250]
    })
  }))
}

const mishap = (signals: number, dice: Dice): Event => ({
  act: dice.pick([
    ...(["kill", "kill", "stop", "deploy", "outage", "cutOff"] as const),
    ...(dice.allows("stalls") ? (["slowWrite", "slowAnswer", "lock", "overload"] as const) : [])
  ]),
  step: burstStep,
  on: dice.pick(["begin", "answer"]),
  nth: 1 + Math.floor(dice.next() * signals),
  down: dice.pick([1000, 3000, 12_000]),
  ...dice.features<Event>({ after: [0.5, 1, 20, 60, 210] })
})

export const withBursts = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.has("bursts", 0.3)) return life
  const bursts = dice.some(2, 4, () => burst(dice)).flat()
  const mishaps = dice.some(1, 4, () => mishap(bursts.length, dice))
  return {
    ...life,
    bursts,
    events: [...(life.events ?? []), ...mishaps.filter(({ act }) => dice.allows(`act=${act}`))]
  }
}
