/** Generates a random scenario from a seed. */
import { Struct } from "effect"
import { withSharedRates, withSkippedSignals } from "./backlog.ts"
import { withBlocks } from "./blocks.ts"
import { withBursts } from "./bursts.ts"
import { Dice } from "./Dice.ts"
import { withDelayedLoop } from "./delayedLoops.ts"
import { withEarlyRetries } from "./earlyRetries.ts"
import { withFailedReminder } from "./failedReminders.ts"
import { withFinalWork, withoutFinalCycles } from "./finalWork.ts"
import { withFirstDeadline } from "./firstDeadlines.ts"
import { withJoinConditions } from "./joinConditions.ts"
import { withKillsInUndos } from "./killsInUndos.ts"
import { type Act, type Job, type Life, mapSteps, withoutRejectedRetry, withoutRetriedCall } from "./Life.ts"
import { withLateCharge } from "./lateCharges.ts"
import { withFullWorkers, withStalls } from "./load.ts"
import { withMixedFleet } from "./mixedFleet.ts"
import { withPhaseDelay } from "./phaseDelays.ts"
import { withPhases } from "./phases.ts"
import { randomSteps, withFallbacks } from "./randomSteps.ts"
import { actsOnChildren, randomTroubles } from "./randomTroubles.ts"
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

const withExpiringChildren = (life: Life, dice: Dice): Life => ({
  ...life,
  steps: mapSteps(life.steps, (step) =>
    step.child && !life.noJournal && dice.has("expires", 0.4)
      ? { ...step, child: { ...step.child, expires: true } }
      : step
  )
})

const withGroup = (life: Life, dice: Dice): Life =>
  life.noJournal ? life : { ...life, ...dice.features<Life>({ group: [0.75] }) }

const repeatChances: Partial<Record<Act["act"], number>> = { retry: 0.2, retryFrom: 0.7, retryVisit: 0.7, fork: 0.7 }

const withRepeats = (life: Life, dice: Dice): Life => ({
  ...life,
  ...(life.acts && {
    acts: life.acts.map((act) => ({ ...act, ...dice.features<Act>({ repeat: [repeatChances[act.act] ?? 0] }) }))
  })
})

export interface Choices {
  /**
   * Features to leave out, as property names or `name=value`. Leaving out `unnamed` gives every forEach item a name,
   * and `shop` keeps the random program. The other stages below name their features where they call `dice.has`.
   */
  readonly without?: ReadonlyArray<string>
  /** The journal for all scenarios. By default it depends on the seed. */
  readonly journal?: Journal | undefined
}

/**
 * These add features to a random scenario, in this order. Each has its own random generator, so one that is appended
 * changes only the scenarios that get its feature.
 */
const stages: ReadonlyArray<(life: Life, dice: Dice) => Life> = [
  withBlocks,
  withExpiringChildren,
  withLateCharge,
  withSharedRates,
  withSkippedSignals,
  withJoinConditions,
  withFirstDeadline,
  withShipping,
  withCleanShutdowns,
  withPoisonRuns,
  withShop,
  withTimedShop,
  withTaughtForms,
  withStalls,
  withFullWorkers,
  withEarlyRetries,
  withKillsInUndos,
  withRefundOutage,
  withGroup,
  withDelayedLoop,
  withPhases,
  withPhaseDelay,
  withBursts,
  withMixedFleet,
  withRepeats,
  withFinalWork,
  withoutFinalCycles,
  withFailedReminder
]

const withAllowedRetries = (life: Life): Life => ({ ...life, steps: mapSteps(life.steps, withoutRetriedCall) })

export const generate = (seed: number, { journal = journalOf(seed), without = [] }: Choices = {}): Life => {
  // Several stages replace the random program with a shop, so few random programs would be left without this.
  const leftOut = new Dice(~seed, []).next() < 0.5 ? [...without, "shop"] : without
  return stages.reduce(
    (life, stage, index) => withAllowedRetries(stage(life, new Dice(seed ^ Math.imul(index + 1, 0x2545f491), leftOut))),
    withAllowedRetries(generateBase(seed, journal, without))
  )
}

const generateBase = (seed: number, journal: Journal, without: ReadonlyArray<string>): Life => {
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
        steps: mapSteps(whole.steps, withoutRejectedRetry),
        ...dice.features<Life>({ letters: [0.25, "alone", "inTransactions"], slowReads: [life.work ? 0 : 0.2, 3, 7] }),
        acts: [...actsOnChildren(dice, whole), ...(whole.acts ?? [])]
      }
}
