/** Generates a random scenario from a seed. */
import { Struct } from "effect"
import { withSharedRates, withSkippedSignals } from "./backlog.ts"
import { withBursts } from "./bursts.ts"
import { Dice } from "./Dice.ts"
import { withDelayedLoop } from "./delayedLoops.ts"
import { withDurable, withUndo } from "./durable.ts"
import { withEarlyRetries } from "./earlyRetries.ts"
import { withFirstDeadline } from "./firstDeadlines.ts"
import { goingForward } from "./forward.ts"
import { withJoinConditions } from "./joinConditions.ts"
import { withKillsInUndos } from "./killsInUndos.ts"
import type { Job, Life } from "./Life.ts"
import { withFullWorkers, withStalls } from "./load.ts"
import { withoutPhaseDelays, withPhaseDelay } from "./phaseDelays.ts"
import { withPhases } from "./phases.ts"
import { randomSteps, withFallbacks } from "./randomSteps.ts"
import { actsOnChildren, randomTroubles } from "./randomTroubles.ts"
import { withRecoveries } from "./recoveries.ts"
import { withRefundOutage } from "./refundOutages.ts"
import { withShop } from "./shops.ts"
import { withCleanShutdowns, withPoisonRuns, withShipping } from "./stops.ts"
import { withTaughtForms } from "./taughtForms.ts"
import { withTimedShop } from "./timedShops.ts"

export const journals = ["none", "memory", "SQLite", "PostgreSQL"] as const
type Journal = (typeof journals)[number]

/** Most scenarios use the in-memory journal, because it is many times faster than a database. */
const journalOf = (seed: number): Journal =>
  seed % 50 === 0 ? "PostgreSQL" : seed % 20 === 5 ? "SQLite" : seed % 10 === 3 ? "none" : "memory"

/**
 * Removes the features that need a journal. Refunds never fail here, because an in-memory run has no `toUndo` to report
 * them in.
 */
const withoutJournal = ({ events = [], faults = [], ...life }: Life): Life => ({
  ...Struct.pick(life, ["steps", "runTimeout", "tipReply", "zod", "extra", "keyOrder", "undefined"]),
  ...(life.approve !== "twice" && Struct.pick(life, ["approve"])),
  noJournal: true,
  faults: faults.filter(({ refund }) => !refund),
  events: events
    .filter(({ act }) => ["tip", "move", "halt", "cancel"].includes(act))
    .map((event) => Struct.omit(event, ["again"]))
})

/**
 * Limits the worker's `concurrency`. Lives with a single order may get two more, which then compete for the slots
 * without a tag's queue.
 */
const withSlots = ({ orders }: Life, dice: Dice): Partial<Life> => {
  const { slots } = dice.features<Life>({ slots: [orders ? 0.8 : 0.15, 1, 1, 2] })
  return slots ? { slots, orders: orders ?? 3 } : {}
}

export interface Choices {
  /**
   * Features to leave out, as property names or `name=value`. Leaving out `unnamed` gives every forEach item a name.
   */
  readonly without?: ReadonlyArray<string>
  /** The journal for all scenarios. By default it depends on the seed. */
  readonly journal?: Journal | undefined
  /** Whether all workflows use `onFailure: "block"` and follow the rules in docs/reference/guarantees.md. */
  readonly forward?: boolean | undefined
  /** Like `forward`, but the workflows use `Workflow.durable`, and most compensations use `.undo`. */
  readonly durable?: boolean | undefined
}

/**
 * Tests and bug reports refer to small seeds, whose scenarios must not change. So only seeds from here on may use
 * `.undo` without `--durable`.
 */
const firstSeedWithUndo = 1_000_000

/** Only seeds from here on use `Guard.sharedRate`, and with `--forward` or `--durable` also `skipSignal`. */
export const firstSeedWithBacklog = 2_000_000

/** Only seeds from here on use `Join.allSettled({ until })` and `since: "first"`. */
export const firstSeedWithUntil = 1_000_000_000

/**
 * Only seeds from here on use shipments that cannot be undone and poison runs, or replace their crashes with clean
 * shutdowns.
 */
const firstSeedWithStops = 1_100_000_000

/**
 * Seeds from here on turn about a third of the `--durable` scenarios into the small programs of shops.ts: batches that
 * charge and ship, and billing runs. `--without shop` leaves them out.
 */
const firstSeedWithShops = 1_700_000_000

/**
 * Seeds from here on add to `--durable` the other forms that the guide teaches (timedShops.ts and taughtForms.ts):
 * activities, guards, policies on a child's branch, splits that mix children with functions, and timers that end a
 * state's work. They also add full workers, and a journal whose writes or answers take up to 45 seconds (load.ts).
 * `--without stalls` keeps the journal fast.
 */
export const firstSeedWithStalls = 2_300_000_000

/** Only seeds from here on call `retry` with `now`. */
export const firstSeedWithEarlyRetries = 2_900_000_000

/** Seeds from here on put the workflows of half the scenarios in a `Durable.group`. */
export const firstSeedWithGroups = 3_500_000_000

/** Seeds from here on aim kills at the undos of `--durable` scenarios. `--without killsInUndos` leaves them out. */
export const firstSeedWithKillsInUndos = 4_100_000_000

/**
 * Seeds from here on turn some `--durable` scenarios into races of children that block on a loser's refund, and are
 * retried. `--without refundOutages` leaves them out.
 */
export const firstSeedWithRefundOutages = 4_700_000_000

/**
 * Seeds from here on let a step repeat itself after a delay, during which a timer with `since: "first"` is due.
 * `--without overall` leaves that out.
 */
export const firstSeedWithDelayedLoops = 5_300_000_000

/** Seeds from here on give some `--durable` scenarios phases. `--without phases` leaves them out. */
export const firstSeedWithPhases = 5_900_000_000

/**
 * Seeds from here on let a phase's deadline pass during a delayed transition, in some `--durable` scenarios.
 * `--without phaseDelays` leaves that out.
 */
export const firstSeedWithPhaseDelays = 6_500_000_000

/** Seeds from here on send bursts of `dropInTurn` signals to a separate workflow. `--without bursts` leaves them out. */
export const firstSeedWithBursts = 7_100_000_000

/**
 * Seeds from here on retry a parent and its child in turn, or let an old process claim a run that only a new one can read.
 * `--without retriesInTurn,mixedFleet` leaves that out. Random seeds begin here.
 */
export const firstSeedWithRecoveries = 7_700_000_000

export const generate = (seed: number, choices: Choices = {}): Life => {
  const life = generateWithBursts(seed, choices)
  return seed < firstSeedWithRecoveries
    ? life
    : withRecoveries(life, new Dice(seed ^ 0x36363636, choices.without ?? []))
}

const generateWithBursts = (seed: number, choices: Choices): Life => {
  const life = generateWithPhaseDelays(seed, choices)
  return seed < firstSeedWithBursts ? life : withBursts(life, new Dice(seed ^ 0x63636363, choices.without ?? []))
}

const generateWithPhaseDelays = (seed: number, choices: Choices): Life => {
  const life = generateWithPhases(seed, choices)
  const dice = new Dice(seed ^ 0x47474747, choices.without ?? [])
  if (!dice.allows("phaseDelays")) return withoutPhaseDelays(life)
  return seed < firstSeedWithPhaseDelays || !dice.allows("phases") ? life : withPhaseDelay(life, dice)
}

const generateWithPhases = (seed: number, choices: Choices): Life => {
  const life = generateWithDelayedLoops(seed, choices)
  return seed < firstSeedWithPhases ? life : withPhases(life, new Dice(seed ^ 0x0f0f0f0f, choices.without ?? []))
}

const generateWithDelayedLoops = (seed: number, choices: Choices): Life => {
  const life = generateWithGroups(seed, choices)
  return seed < firstSeedWithDelayedLoops
    ? life
    : withDelayedLoop(life, new Dice(seed ^ 0x2d2d2d2d, choices.without ?? []))
}

const generateWithGroups = (seed: number, choices: Choices): Life => {
  const life = generateWithRefundOutages(seed, choices)
  if (seed < firstSeedWithGroups || life.noJournal) return life
  return { ...life, ...new Dice(seed ^ 0x69696969, choices.without ?? []).features<Life>({ group: [0.75] }) }
}

const generateWithRefundOutages = (seed: number, choices: Choices): Life => {
  const life = generateWithKillsInUndos(seed, choices)
  return seed < firstSeedWithRefundOutages
    ? life
    : withRefundOutage(life, new Dice(seed ^ 0x1e1e1e1e, choices.without ?? []))
}

const generateWithKillsInUndos = (seed: number, choices: Choices): Life => {
  const life = generateWithEarlyRetries(seed, choices)
  return seed < firstSeedWithKillsInUndos
    ? life
    : withKillsInUndos(life, new Dice(seed ^ 0x78787878, choices.without ?? []))
}

const generateWithEarlyRetries = (seed: number, choices: Choices): Life => {
  const life = generateWithStalls(seed, choices)
  return seed < firstSeedWithEarlyRetries
    ? life
    : withEarlyRetries(life, new Dice(seed ^ 0x5a5a5a5a, choices.without ?? []))
}

const generateWithStalls = (seed: number, choices: Choices): Life => {
  const life = generateWithShops(seed, choices)
  if (seed < firstSeedWithStalls || !choices.durable) return life
  return [withTimedShop, withTaughtForms, withStalls, withFullWorkers].reduce(
    (changed, change, index) => change(changed, new Dice(seed ^ (0x4b4b4b4b >> index), choices.without ?? [])),
    life
  )
}

const generateWithShops = (seed: number, choices: Choices): Life => {
  const life = generateWithStops(seed, choices)
  return seed < firstSeedWithShops ? life : withShop(life, new Dice(seed ^ 0x3c3c3c3c, choices.without ?? []))
}

const generateWithStops = (seed: number, choices: Choices): Life => {
  const life = generateWithUntil(seed, choices)
  if (seed < firstSeedWithStops) return life
  const dice = new Dice(seed ^ 0x0f0f0f0f, choices.without ?? [])
  return withPoisonRuns(withCleanShutdowns(withShipping(life, dice), dice), dice)
}

const generateWithUntil = (seed: number, choices: Choices): Life => {
  const life = generateWithBacklog(seed, choices)
  if (seed < firstSeedWithUntil) return life
  const dice = (salt: number) => new Dice(seed ^ salt, choices.without ?? [])
  return withFirstDeadline(withJoinConditions(life, dice(0x1f1f1f1f)), dice(0x2e2e2e2e))
}

const generateWithBacklog = (seed: number, choices: Choices): Life => {
  const life = generateWithUndo(seed, choices)
  if (seed < firstSeedWithBacklog) return life
  const dice = new Dice(seed ^ 0x33333333, choices.without ?? [])
  return withSkippedSignals(withSharedRates(life, dice), dice)
}

const generateWithUndo = (seed: number, choices: Choices): Life => {
  const dice = new Dice(seed ^ 0x55555555, choices.without ?? [])
  if (choices.durable) return withUndo(withDurable(generateBase(seed, { ...choices, forward: true }), dice), dice, 0.85)
  const life = generateBase(seed, choices)
  return seed >= firstSeedWithUndo && dice.next() < 0.4 ? withUndo(life, dice, 0.7) : life
}

const generateBase = (seed: number, { forward, journal = journalOf(seed), without = [] }: Choices): Life => {
  if (forward)
    return goingForward(
      generateBase(seed, { journal: journal === "none" ? "memory" : journal, without }),
      new Dice(~seed, without)
    )
  const dice = new Dice(seed, without)
  const database = journal === "none" || journal === "memory" ? undefined : journal
  const life: Life = {
    steps: withFallbacks(randomSteps(dice), new Dice(-seed, without)),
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
  const whole: Life = {
    ...life,
    ...(life.orders && dice.allows("limit") && { limit: dice.pick([1, 1, 2, "rate"]) }),
    // A separate random generator keeps this feature from changing the rest of any seed's scenario.
    ...withSlots(life, new Dice(seed + 0.5e9, without)),
    ...randomTroubles(dice, life),
    ...dice.features<Life>({ appends: [0.4, "append", "append", "update"] }),
    ...dice.features<Life>({ stream: [0.6] })
  }
  return journal === "none"
    ? withoutJournal(whole)
    : {
        ...whole,
        ...dice.features<Life>({ letters: [0.25, "alone", "inTransactions"], slowReads: [life.work ? 0 : 0.2, 3, 7] }),
        acts: [...actsOnChildren(dice, whole), ...(whole.acts ?? [])],
        ...dice.features<Life>({ anyFailure: [0.2] })
      }
}
