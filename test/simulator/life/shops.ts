/**
 * Generates small programs in the forms that the guide teaches, and disturbs them while they work. In a fully random
 * program, a child rarely gets as far as its shipment, because one of the many injected faults comes first.
 */
import { Struct } from "effect"
import type { Dice } from "./Dice.ts"
import { type Event, type Fault, hasBranches, type Life, mapSteps, type Step } from "./Life.ts"

type Trigger = Pick<Event, "step" | "on">

export interface Shop {
  readonly step: Step
  readonly faults: ReadonlyArray<Fault>
  /** The moments at which a disturbance can make a difference. */
  readonly triggers: ReadonlyArray<Trigger>
}

export const undoable = { undo: true } as const

/** One child or three, each of which charges a customer and then ships. */
export const batch = (dice: Dice): Shop => {
  const charge: Step = { id: "S0a", ...undoable, ...dice.features<Step>({ async: [0.4], retry: [0.4, "long"] }) }
  const shipment: Step = {
    id: "S0z",
    ...dice.features<Step>({ retry: [0.9, "short", "long", "long"], async: [0.4] }),
    ...dice.pick([{}, {}, {}, { final: true }, { final: true, date: true }, { date: true }])
  }
  const kind = dice.pick([undefined, "split", "forEach"])
  const races = [{ join: "any" }, { join: "within" }, { join: "within", slowJoin: true }] as const
  const step: Step = {
    id: "S0",
    child: { steps: [charge, shipment] },
    ...(kind && { kind, name: true, ...dice.features<Step>({ concurrency: [0.2, 2] }) }),
    ...dice.pick([{}, { timeout: dice.pick(["attempt", "all"]), catch: "next" }, ...(kind ? races : [])])
  }
  const faults: ReadonlyArray<Fault> = [
    { step: "S0a", how: "slow", times: dice.pick([1, 3]) },
    { step: "S0a", how: "slow", refund: true },
    { step: "S0z", times: dice.pick([1, 2, 4]) },
    { step: "S0", part: hasBranches(step) ? 1 : 0, times: 99 }
  ]
  return {
    step,
    faults: dice.some(0, 2, () => dice.pick(faults)),
    triggers: step.slowJoin
      ? [{ step: "S0", on: "join" }]
      : [{ step: "S0a" }, { step: "S0a", on: "answer" }, { step: shipment.date ? "S0a" : "S0z", on: "pay" }]
  }
}

/** Charges that fail for a while, and are retried or made up for with a voucher. */
const billing = (dice: Dice): Shop => {
  const kind = dice.pick([undefined, "split", "forEach"])
  const step: Step = {
    id: "S0",
    ...undoable,
    ...(kind ? { kind, name: true, each: "long" } : dice.features<Step>({ retry: [0.7, "short", "long"] })),
    ...dice.features<Step>({ async: [0.4], concurrency: [kind ? 0.5 : 0, 1, 2] }),
    catch: "next",
    voucher: true
  }
  return {
    step,
    faults: [{ step: "S0", times: dice.pick([2, 99, 99]), ...dice.features<Fault>({ how: [0.4, "after"] }) }],
    triggers: [{ step: "S0" }, { step: "S0", on: "pay" }, { step: "S0", on: "refund" }]
  }
}

/** A downtime, a command, or a command during a downtime. */
export const disturbance = (dice: Dice, trigger: Trigger): ReadonlyArray<Event> => {
  const after = dice.pick([0, 0, 50, 1000])
  const downtime: Event = {
    ...trigger,
    act: dice.pick(["stop", "kill"]),
    after,
    down: dice.pick([1000, 20_000, 100_000])
  }
  const command: Event = {
    ...trigger,
    act: dice.pick(["cancel", "cancel", "halt", "pause", "pause", "retry"]),
    after: after + dice.pick([50, 1000, 3000]),
    ...dice.features<Event>({ local: [0.4] })
  }
  return dice.pick([[downtime], [command], [downtime, command]])
}

/** Replaces the program and the troubles of a scenario, and keeps its infrastructure. */
export const asShop = (
  life: Life,
  dice: Dice,
  { faults, step }: Omit<Shop, "triggers">,
  events: ReadonlyArray<Event>
): Life => ({
  ...Struct.pick(life, ["retriesAtEnd", "database", "lag", "twoWorkers", "grace", "runTimeout", "undoTimeout"]),
  ...(life.work && { work: step.slowJoin ? 10_000 : life.work }),
  steps: mapSteps([step, { id: "S1" }], (one) =>
    one.undo
      ? {
          ...one,
          ...dice.features<Step>({ undoGrace: [0.3, "none", "infinite"], receipt: [one.kind === "once" ? 0 : 0.5] })
        }
      : one
  ),
  faults,
  events: events.filter(({ act }) => dice.allows(`act=${act}`))
})

/** Turns some durable scenarios into shops. */
export const withShop = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.has("shop", 0.75)) return life
  const shop = dice.pick([batch, batch, batch, billing])(dice)
  return asShop(life, dice, shop, dice.some(1, 2, () => disturbance(dice, dice.pick(shop.triggers))).flat())
}
