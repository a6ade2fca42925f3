/**
 * Generates a scenario's bank failures, crashes, deploys and operator actions. Each is aimed at a step where it can
 * make a difference.
 */
import { Record } from "effect"
import type { Dice } from "./Dice.ts"
import {
  type Act,
  allSteps,
  type Change,
  type Event,
  type Fault,
  type HandlerChange,
  hasBranches,
  type Life,
  type Moment,
  type Step
} from "./Life.ts"

/** For each kind of deploy, whether it applies to a given step. */
const changes: Record<Change, (step: Step, life: Life) => unknown> = {
  rename: (step, { steps }) => steps.includes(step),
  remove: (step, { steps }) => steps.includes(step) && !step.back && !step.skip,
  field: () => true,
  rowField: () => true,
  unit: () => true,
  stamp: () => true,
  iban: () => true,
  undo: ({ child, undo }) => !undo && !child,
  name: ({ kind, name }) => kind === "forEach" && !name,
  journal: hasBranches,
  reversed: hasBranches,
  retry: () => true,
  final: ({ final }) => !final
}

const isSplit = ({ kind }: Step): boolean => kind === "split"

const handlerChanges: Record<HandlerChange, (step: Step) => unknown> = {
  remind: ({ remind }) => !remind,
  laterTimer: ({ remind }) => remind,
  moreTimers: ({ deadline, remind }) => remind || deadline,
  fewerTimers: ({ remind }) => remind,
  moreBranches: isSplit,
  fewerBranches: isSplit,
  otherBranch: isSplit
}

const eventActs: ReadonlyArray<Act["act"]> = [
  ...(["kill", "kill", "kill", "kill", "stop", "deploy", "deploy", "deploy", "cutOff", "outage"] as const),
  ...(["start", "tip", "tip", "move", "halt", "cancel", "cancel", "cancelChild", "pause", "terminate"] as const)
]

const laterActs: ReadonlyArray<Act["act"]> = [
  ...(["retry", "retry", "retry", "retry", "retry", "retryFrom", "retryVisit", "fork"] as const),
  ...(["cancel", "deploy", "deploy", "tip"] as const)
]

/** Lists the root workflow's steps twice, so that they are picked more often than the steps of children. */
const stepsOf = ({ steps }: Life): ReadonlyArray<Step> => [...steps, ...allSteps(steps)]

const deploy = (dice: Dice, life: Life): Partial<Act> => {
  // `Object.keys` returns plain strings, but every key of `changes` is a `Change`.
  const all = (Object.keys(changes) as ReadonlyArray<Change>).filter((change) => dice.allows(`change=${change}`))
  const fitting = (change: Change) => stepsOf(life).filter((step) => changes[change](step, life))
  const change = dice.pick(all.filter((change) => fitting(change).length > 0))
  return change === undefined ? {} : { change, of: dice.pick(fitting(change)).id }
}

const act = (dice: Dice, life: Life, among: ReadonlyArray<Act["act"]>): Act => {
  const act = dice.pick(among.filter((name) => dice.allows(`act=${name}`)))
  const is = (...names: ReadonlyArray<Act["act"]>) => (names.includes(act) ? 1 : 0)
  return {
    act,
    ...(act === "deploy" && deploy(dice, life)),
    ...dice.features<Act>({
      order: [life.orders ? 0.6 : 0, 1, (life.orders ?? 1) - 1],
      local: [0.4],
      down: [0.4 * is("kill", "stop", "deploy", "outage"), 10_000, 100_000],
      hard: [0.5 * is("deploy")],
      again: [0.5 * is("tip", "move", "halt"), 1, 5000, 40_000],
      transaction: [life.database ? 0.9 * is("tip", "cancel") : 0, "commit", "commit", "rollback"]
    })
  }
}

const event = (dice: Dice, life: Life, what: Act = act(dice, life, eventActs)): Event => {
  const after = dice.features<Event>({ after: [0.4, 50, 500, 3000, 8000, 20_000] })
  if (dice.next() < 0.07) return { ...what, step: "start", ...after }
  if (life.job && dice.next() < 0.3) return { ...what, step: "bill", on: "pay", nth: dice.pick([1, 2, 3]), ...after }
  const changed = dice.next() < 0.7 ? stepsOf(life).find(({ id }) => id === what.of) : undefined
  const step = changed ?? dice.pick(stepsOf(life))
  const on = dice.pick<Moment>(["begin", "pay", "pay", "answer", "write", "written", step.undo ? "refund" : "pay"])
  const isRepeated = hasBranches(step) || step.child || on === "write" || on === "written"
  const nth = dice.features<Event>({ nth: isRepeated ? [0.7, 2, 2, 3, 4] : [0.15, 2] })
  return { ...what, step: step.id, ...(on !== "begin" && { on }), ...nth, ...after }
}

const fault = (dice: Dice, life: Life): Fault => {
  const { id, undo } = dice.pick(stepsOf(life))
  return {
    step: id,
    ...dice.features<Fault>({
      part: [0.7, 1, 2],
      refund: [undo ? 0.4 : 0],
      how: [0.8, "after", "after", "slow", "late"],
      times: [0.8, 2, 99, 99]
    })
  }
}

/** Adds signals during and after a deploy that changes a schema, because only signals exercise that schema. */
const withSignals = (dice: Dice, deploy: Event): ReadonlyArray<Event> => {
  const { after = 0, change, down = 1000, hard: _, of: __, ...moment } = deploy
  const act = change === "iban" ? "move" : change === "unit" || change === "stamp" ? "tip" : undefined
  if (act === undefined || !dice.allows(`act=${act}`)) return [deploy]
  return [deploy, ...[300, down + 2000].map((later): Event => ({ ...moment, act, after: after + later }))]
}

/** May generate operator actions on a child whose rollback has failed. */
export const actsOnChildren = (dice: Dice, life: Life): ReadonlyArray<Act> =>
  allSteps(life.steps).some(({ child }) => child) && dice.has("childActs", 0.4)
    ? dice.some(1, 2, () => ({
        ...act(dice, life, ["undoChild", "resolveChild"]),
        ...dice.features<Act>({ stillDown: [0.2] })
      }))
    : []

/** Generates bank failures for signal handlers, timer handlers, joins and catch handlers. */
export const faultsInOtherHandlers = (dice: Dice, { steps }: Life): ReadonlyArray<Fault> => {
  const stepFaults = allSteps(steps).flatMap(({ id }) =>
    (["reminder", "join", "voucher"] as const).map((by) => ({ step: id, by }))
  )
  return [{ step: "tip", by: "tip" } as const, ...stepFaults]
    .filter(({ by }) => dice.has(`by=${by}`, 0.6))
    .map((fault) => ({ ...fault, ...dice.features<Fault>({ how: [0.7, "after"], times: [0.8, 2, 99] }) }))
}

/**
 * Makes a step keep failing through several retries, while deploys change its timers and branches, both when it is
 * running and when it is blocked.
 */
export const troublesOfBlocks = (dice: Dice, life: Life): Required<Pick<Life, "faults" | "events" | "acts">> => {
  const changeable = allSteps(life.steps).filter((step) => step.remind || isSplit(step))
  const step = dice.pick(changeable.length > 0 && dice.next() < 0.7 ? changeable : stepsOf(life))
  const fitting = Record.keys(handlerChanges).filter(
    (change) => dice.allows(`change=${change}`) && handlerChanges[change](step)
  )
  const changing = (action: Act): Act =>
    action.act === "deploy" && fitting.length > 0 ? { ...action, change: dice.pick(fitting), of: step.id } : action
  const among: ReadonlyArray<Act["act"]> = ["retry", "retry", "retry", "deploy", "deploy", "tip", "kill"]
  return {
    faults: [step, dice.pick(stepsOf(life))].map(({ id }) => ({
      step: id,
      ...dice.features<Fault>({ part: [0.7, 1, 2], how: [0.8, "after"] }),
      times: dice.pick([2, 4, 7, 99, 99])
    })),
    events: dice.some(0, 2, () => event(dice, life, changing(act(dice, life, ["deploy", "deploy", "retry"])))),
    acts: dice.some(1, 4, () => ({ ...changing(act(dice, life, among)), stillDown: true }))
  }
}

export const randomTroubles = (dice: Dice, life: Life): Required<Pick<Life, "faults" | "events" | "acts">> => {
  // If the last step keeps failing, the operator has a run to retry, or to cancel with all its earlier steps.
  const last: ReadonlyArray<Fault> =
    dice.next() < 0.35
      ? [{ step: life.steps.at(-1)!.id, ...dice.features<Fault>({ how: [0.7, "after"] }), times: 99 }]
      : []
  const faults = [...dice.some(0, 3, () => fault(dice, life)), ...last]
  const mayOwe = life.undoTimeout || faults.some(({ refund }) => refund)
  const among = [...laterActs, ...(mayOwe ? (["undoAgain", "undoAgain", "undoAgain", "resolve"] as const) : [])]
  return {
    faults,
    events: dice.some(1, 5, () => event(dice, life)).flatMap((action) => withSignals(dice, action)),
    acts: dice.some(last.length, 3, () => ({ ...act(dice, life, among), ...dice.features<Act>({ stillDown: [0.2] }) }))
  }
}
