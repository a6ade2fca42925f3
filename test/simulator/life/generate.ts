/** Makes a life from a seed. */
import { Struct } from "effect"
import {
  type Act,
  allSteps,
  type Change,
  type Child,
  type Event,
  type Fault,
  type Job,
  type Life,
  type Step
} from "./Life.ts"

/** For each property, its chance and its values. Without values, it is `true`. */
type Chances<A> = { readonly [K in keyof A]?: readonly [chance: number, ...values: ReadonlyArray<NonNullable<A[K]>>] }

class Dice {
  private state: number
  private readonly allowed: Map<string, boolean>

  constructor(seed: number, without: ReadonlyArray<string>) {
    this.state = Math.imul(seed, 0x9e3779b1)
    this.allowed = new Map(without.map((name) => [name, false]))
  }

  /** Returns a number from 0 to below 1: a counter, mixed by the finalizer of MurmurHash3. */
  next(): number {
    this.state = (this.state + 0x7f4a7c15) | 0
    const first = Math.imul(this.state ^ (this.state >>> 16), 0x85ebca6b)
    const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35)
    return ((second ^ (second >>> 16)) >>> 0) / 2 ** 32
  }

  pick<const A>(all: ReadonlyArray<A>): A {
    return all[Math.floor(this.next() * all.length)]!
  }

  some<A>(least: number, most: number, make: (index: number) => A): ReadonlyArray<A> {
    return Array.from({ length: least + Math.floor(this.next() * (most - least + 1)) }, (_, index) => make(index))
  }

  /** Each life lacks a third of the features altogether, so that a frequent fault does not hide a rare one. */
  has(name: string, chance: number): boolean {
    if (!this.allowed.has(name)) this.allowed.set(name, this.next() < 0.67)
    return this.next() < chance && this.allows(name)
  }

  allows(name: string): boolean {
    return this.allowed.get(name) !== false
  }

  features<A>(chances: Chances<A>): Partial<A> {
    const rows = Object.entries<readonly [number, ...ReadonlyArray<unknown>] | undefined>(chances)
    const chosen = rows.flatMap(([name, [chance, ...values] = [0]]) => {
      const value = values.length === 0 ? true : this.pick(values)
      return this.has(name, chance) && this.allows(`${name}=${value}`) ? [[name, value]] : []
    })
    return Object.fromEntries(chosen)
  }
}

/** Number of workflows that call each other, at most. */
const deepest = 3

const kinds: ReadonlyArray<Step["kind"]> = [undefined, undefined, undefined, "split", "forEach", "once", "poll"]

/** Only the order gets signals. */
const rootKinds: ReadonlyArray<Step["kind"]> = [...kinds, "forEach", "wait"]

const child = (dice: Dice, id: string, depth: number): Child => ({
  steps: steps(
    dice,
    dice.some(1, 2, (index) => id + "ab"[index]),
    depth
  ),
  ...dice.features<Child>({ inMemory: [0.4], finalExit: [0.2] })
})

const undoing = (dice: Dice, kind: Step["kind"]): Partial<Step> => ({
  undo: true,
  ...(dice.next() < 0.65 && dice.allows("unfinished") && { unfinished: true }),
  ...dice.features<Step>({ undoRetry: [0.5, "short", "long"], undoFirst: [0.3], undoOnce: [kind === "once" ? 0.5 : 0] })
})

const ofKind = (dice: Dice, kind: Step["kind"], isRoot: boolean): Partial<Step> => {
  if (kind === undefined) return dice.features<Step>({ receipt: [0.4] })
  if (kind === "wait") return dice.features<Step>({ deadline: [0.6], request: [0.4, "keep", "keep", "drop"] })
  if (kind === "once" || kind === "poll") return {}
  return {
    ...dice.features<Step>({ join: [0.4, "allSettled", "any", "within"], joinPays: [0.3], journal: [0.4] }),
    ...dice.features<Step>({ concurrency: [0.6, 1, 2], each: [0.4, "short", "long"] }),
    ...(kind === "split"
      ? dice.features<Step>({ approval: [isRoot ? 0.3 : 0] })
      : {
          ...dice.features<Step>({
            source: [0.9, "loaded", "table", "stream"],
            list: [0.5, "shuffled", "unpaid", "grows"]
          }),
          ...((dice.next() < 0.6 || !dice.allows("unnamed")) && { name: true })
        })
  }
}

const steps = (dice: Dice, ids: ReadonlyArray<string>, depth: number): ReadonlyArray<Step> =>
  ids.map((id, index) => {
    const isRoot = depth === 1
    const wanted = dice.pick(isRoot ? rootKinds : kinds)
    const kind = dice.allows(`kind=${wanted}`) ? wanted : undefined
    const mayCall = depth < deepest && (kind === undefined || kind === "split" || kind === "forEach")
    return {
      id,
      ...(kind && { kind }),
      ...(mayCall && dice.has("child", isRoot ? 0.35 : 0.25) && { child: child(dice, id, depth + 1) }),
      ...(dice.next() < 0.7 && dice.allows("undo") && undoing(dice, kind)),
      ...dice.features<Step>({
        back: [0.15, ...ids.slice(0, index + 1)],
        skip: [0.2, "paid", "caught"],
        final: [0.12],
        date: [0.2],
        async: [0.4, true, "aborts"],
        retry: [0.7, "short", "long"],
        timeout: [0.4, "attempt", "all"],
        guard: [0.15, "delay", "hedge", "again"],
        catch: [0.35, "next", "next", "refuse"],
        voucher: [0.4],
        remind: [0.25],
        refused: [0.05],
        mutates: [0.2]
      }),
      ...ofKind(dice, kind, isRoot)
    }
  })

const changes: ReadonlyArray<Change> = [
  ...(["rename", "rename", "remove", "field", "rowField"] as const),
  ...(["undo", "unfinished", "name", "journal", "durable", "retry", "reversed", "final"] as const)
]

const eventActs: ReadonlyArray<Act["act"]> = [
  ...(["kill", "kill", "kill", "stop", "deploy", "deploy", "cutOff", "outage"] as const),
  ...(["start", "tip", "tip", "move", "halt", "cancel", "cancel", "cancelChild", "pause"] as const)
]

const laterActs: ReadonlyArray<Act["act"]> = [
  ...(["retry", "retry", "retry", "retry", "retryFrom", "retryVisit", "fork"] as const),
  ...(["undoAgain", "resolve", "cancel", "deploy", "tip"] as const)
]

const act = (dice: Dice, life: Life, among: ReadonlyArray<Act["act"]>, step: string): Act => {
  const act = dice.pick(among.filter((name) => dice.allows(`act=${name}`)))
  const is = (...names: ReadonlyArray<Act["act"]>) => (names.includes(act) ? 1 : 0)
  return {
    act,
    ...(act === "deploy" && { change: dice.pick(changes.filter((name) => dice.allows(`change=${name}`))), of: step }),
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

export const journals = ["none", "memory", "SQLite", "PostgreSQL"] as const
type Journal = (typeof journals)[number]

/** Most lives have the journal in memory, which is many times as fast. */
const journalOf = (seed: number): Journal =>
  seed % 50 === 0 ? "PostgreSQL" : seed % 20 === 5 ? "SQLite" : seed % 10 === 3 ? "none" : "memory"

/** Keeps what runs without a journal can do. Their refunds do not fail, because they have no `toUndo` that could name them. */
const withoutJournal = ({ events = [], faults = [], ...life }: Life): Life => ({
  ...Struct.pick(life, ["steps", "runTimeout", "tipReply", "zod", "extra", "keyOrder", "undefined"]),
  ...(life.approve !== "twice" && Struct.pick(life, ["approve"])),
  noJournal: true,
  faults: faults.filter(({ refund }) => !refund),
  events: events
    .filter(({ act }) => ["tip", "move", "halt", "cancel"].includes(act))
    .map((event) => Struct.omit(event, ["again"]))
})

export interface Choices {
  /** Features that no life has: names of properties, or `name=value`. `unnamed` gives all items a name. */
  readonly without?: ReadonlyArray<string>
  /** Journal of all lives. Default: it depends on the seed. */
  readonly journal?: Journal | undefined
}

export const generate = (seed: number, { journal = journalOf(seed), without = [] }: Choices = {}): Life => {
  const dice = new Dice(seed, without)
  const database = journal === "none" || journal === "memory" ? undefined : journal
  const life: Life = {
    steps: steps(
      dice,
      dice.some(2, 4, (index) => `S${index}`),
      1
    ),
    ...(database && { database }),
    ...dice.features<Life>({
      lag: [0.4, 5, 40],
      twoWorkers: [0.5],
      work: [0.25, 2000, 10_000],
      grace: [0.7, 0, 100],
      keepVisits: [0.1],
      rollback: [0.15, "never", "unlessTyped"],
      orders: [0.3, 2, 3],
      localStart: [0.4],
      startInTransaction: [database ? 0.5 : 0],
      startAt: [0.1],
      runTimeout: [0.15, 3000, 30_000],
      undoTimeout: [0.1],
      approve: [0.7, "early", "twice", "late"],
      tipReply: [0.5],
      zod: [0.5],
      extra: [0.5, "constant", "changing"],
      keyOrder: [0.4],
      undefined: [0.3],
      callerMutates: [0.15]
    }),
    ...(dice.has("job", 0.2) && {
      job: dice.features<Job>({
        missed: [0.9, "all", "all", "none"],
        overlap: [0.8, "queue", "queue", "cancel"],
        slow: [0.5]
      })
    })
  }
  const ids = [...life.steps, ...allSteps(life.steps)].map(({ id }) => id)
  const fault = (): Fault => ({
    step: dice.pick(ids),
    ...dice.features<Fault>({
      part: [0.7, 1, 2],
      refund: [0.25],
      how: [0.8, "after", "after", "slow", "late"],
      times: [0.8, 2, 99, 99]
    })
  })
  const event = (): Event => {
    const step = dice.pick(ids)
    return {
      ...act(dice, life, eventActs, dice.next() < 0.7 ? step : dice.pick(ids)),
      ...(dice.next() < 0.1
        ? { step: "start" }
        : {
            step,
            ...dice.features<Event>({
              on: [0.8, "pay", "pay", "answer", "refund", "write", "written"],
              nth: [0.5, 2, 2, 3, 4]
            })
          }),
      ...dice.features<Event>({ after: [0.5, 50, 500, 3000, 8000, 20_000] })
    }
  }
  const whole: Life = {
    ...life,
    ...(life.orders && dice.allows("limit") && { limit: dice.pick([1, 1, 2, "rate"]) }),
    faults: dice.some(0, 3, fault),
    events: dice.some(1, 5, event),
    acts: dice.some(0, 3, () => ({
      ...act(dice, life, laterActs, dice.pick(ids)),
      ...dice.features<Act>({ stillDown: [0.2] })
    }))
  }
  return journal === "none" ? withoutJournal(whole) : whole
}
