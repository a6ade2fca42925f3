/**
 * A screen is written once, whether its run is in memory or in a journal. So this test plays the same random workflow
 * both ways, and compares every field of their snapshots after each step.
 */
import { isDeepStrictEqual } from "node:util"
import { Clock, DateTime, Effect, Layer, Logger, Record, Stream, Struct } from "effect"
import * as fc from "fast-check"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { expect, it } from "vitest"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { untyped } from "../../../support/loose.ts"
import { passing } from "../../../support/processes.ts"
import { numberOf } from "../../../support/seeds.ts"
import { anyPlan, anyScript, build, type Plan, type Script, type StatePlan } from "./watchedWorkflows.ts"

/** A snapshot, with times as milliseconds since the start of the test. */
interface Shown extends Readonly<Record<string, unknown>> {
  readonly status: string
  readonly state: string
  readonly waitsFor: ReadonlyArray<string>
  readonly since: number
  readonly attempt: number
  readonly wakeAt?: number
}

interface Moment {
  readonly memory: Shown
  readonly journal: Shown
  readonly plan: Plan
  /** The work of the current state. Absent at an exit. */
  readonly kind: StatePlan["kind"] | undefined
}

interface Difference {
  readonly fields: ReadonlyArray<string>
  readonly reason: string
  readonly applies: (moment: Moment) => boolean
}

/** The reference states these under "Snapshots in memory". */
const allowedDifferences: ReadonlyArray<Difference> = [
  {
    fields: ["status", "since", "callee", "wakeAt"],
    reason: "In memory, a child workflow is part of its parent's work. In a journal, the parent is parked.",
    applies: ({ journal, kind, memory }) => kind === "call" && memory.status === "running" && "callee" in journal
  },
  {
    fields: ["status", "since", "wakeAt"],
    reason: "A durable split whose finished branch is not stored waits in memory, and writes no status.",
    applies: ({ journal, kind, memory }) =>
      kind === "split" && memory.status === "waiting" && journal.status === "running"
  },
  {
    fields: ["waitsFor"],
    reason: "The journal does not know which signals a running split has received.",
    applies: ({ journal, kind, memory }) =>
      kind === "split" &&
      journal.status === "running" &&
      isDeepStrictEqual(journal.waitsFor, ["Go", ...memory.waitsFor])
  },
  {
    fields: ["attempt", "retrying"],
    reason: "During a retry's delay, the journal already has the next attempt, and the last error for operators.",
    applies: ({ journal, memory }) =>
      ("retrying" in journal || /undoing|cancelled/.test(journal.status)) && journal.attempt === memory.attempt + 1
  },
  {
    fields: ["reason"],
    reason: "In memory, the cause is known only when the run has ended.",
    applies: ({ memory }) => memory.status === "undoing" && !("reason" in memory)
  },
  {
    fields: ["wakeAt"],
    reason: "Only a parked run needs to be woken for the run's own timeout.",
    applies: ({ journal, memory, plan }) =>
      journal.wakeAt === Number(journal.startedAt) + (plan.timeout ?? Infinity) &&
      journal.wakeAt < (memory.wakeAt ?? Infinity)
  },
  {
    fields: ["since"],
    reason: "A durable run is loaded for each handler, and starts a new wait if that stays.",
    applies: ({ journal, memory }) => journal.status === "waiting" && journal.since > memory.since
  },
  {
    fields: ["since"],
    reason: "A durable run that goes from one working state to the next writes no status.",
    applies: ({ journal, memory }) => journal.status === "running" && journal.since < memory.since
  },
  {
    fields: ["lastJoin"],
    reason: "Only durable runs record their joins.",
    applies: ({ memory }) => !("lastJoin" in memory)
  },
  {
    fields: ["leftOver"],
    reason: "A durable run's handle does not read the inbox, as `get` does.",
    applies: ({ journal }) => !("leftOver" in journal)
  }
]

const kindOf = ({ states }: Plan, state: string) => states.find(({ name }) => name === state)?.kind

/**
 * Like a screen, sends `Go` and `Sign` only while the snapshot offers them. `Go` is also sent once during the delay into
 * a wait, where it holds back a deadline. `screen` has the snapshots to go by, if not the run's own.
 */
const followScreen = (plan: Plan, script: Script, where: "memory" | "journal", screen?: ReadonlyArray<Shown>) => {
  const { Watched, child, workflow } = build(plan, where === "journal")
  const layer =
    where === "memory"
      ? Layer.merge(inMemoryLayer(workflow), inMemoryLayer(child))
      : Durable.layer(workflow, { shutdownTimeout: 0 }).pipe(
          Layer.provide(Durable.layer(child, { shutdownTimeout: 0 })),
          Layer.provide(MemoryJournal.layer)
        )
  return Effect.gen(function* () {
    // A durable run begins once its worker has started.
    yield* Effect.sleep(10)
    const run = yield* Watched.fork(yield* Clock.currentTimeMillis, { id: "w", timeout: plan.timeout })
    const sentGoIn = new Set<string>()
    let emitted: unknown
    if (where === "memory")
      yield* Effect.forkChild(Stream.runForEach(run.changes, (snapshot) => Effect.sync(() => (emitted = snapshot))))
    return yield* Effect.forEach([1, ...script, "cancel" as const], (step, index) =>
      Effect.gen(function* () {
        const { state, waitsFor } = screen?.[index - 1] ?? (yield* run.snapshot)
        const isFirstGo = step === "Go" && kindOf(plan, state) === "wait" && !sentGoIn.has(state)
        if (isFirstGo) sentGoIn.add(state)
        if (typeof step === "number") yield* Effect.sleep(step)
        else if (step === "cancel") yield* Effect.forkScoped(run.interrupt)
        else if (step === "Ping" || step === "Note" || isFirstGo || waitsFor.includes(step))
          yield* Effect.ignore(run.signal(step))
        yield* Effect.sleep(1)
        const snapshot = yield* run.snapshot
        if (where === "memory") expect(emitted, "what `changes` has emitted last").toBe(snapshot)
        const fields = Record.map<string, unknown, unknown>({ ...snapshot }, (value) =>
          DateTime.isDateTime(value) ? value.epochMilliseconds : value
        )
        return untyped<Shown>(JSON.parse(JSON.stringify({ ...fields, waitsFor: snapshot.waitsFor.toSorted() })))
      })
    )
  }).pipe(Effect.scoped, Effect.provide(layer), Effect.provide(Logger.layer([])), passing, Effect.runPromise)
}

it("a run's snapshots in memory and in a journal differ only where the reference says so", async () => {
  const seen = new Set<Difference>()
  const property = fc.property(anyPlan, anyScript, async (plan, script) => {
    const inMemory = await followScreen(plan, script, "memory")
    const inJournal = await followScreen(plan, script, "journal", inMemory)
    for (const [index, memory] of inMemory.entries()) {
      const journal = inJournal[index]!
      // A failure blocks a durable run, and rolls back a run in memory, so the two have nothing in common afterwards.
      if (journal.status === "blocked") {
        expect([kindOf(plan, journal.state), memory.state, memory.status]).toEqual(["fail", journal.state, "undoing"])
        break
      }
      const moment = { memory, journal, plan, kind: kindOf(plan, memory.state) }
      const allowed = allowedDifferences.filter(({ applies }) => applies(moment))
      for (const difference of allowed)
        if (difference.fields.some((field) => !isDeepStrictEqual(memory[field], journal[field]))) seen.add(difference)
      const ignored = allowed.flatMap(({ fields }) => fields)
      expect(Struct.omit(memory, ignored), `snapshot ${index}`).toEqual(Struct.omit(journal, ignored))
    }
  })
  // Shrinking would take minutes, and the first snapshot that differs says enough.
  await fc.assert(property, { numRuns: numberOf("SLUICE_CASES") ?? 60, endOnFailure: true })
  const unseen = allowedDifferences.filter((difference) => !seen.has(difference))
  expect(unseen.map(({ reason }) => reason)).toEqual([])
})
