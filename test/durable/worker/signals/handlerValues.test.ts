/** What signal handlers see of the run's values, and which of their changes and signals remain. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { BranchContext, Stay } from "sluice/types"
import { busy, done, Job, type Log, linesOf, minute, places, playJob } from "./job.ts"

type Store = BranchContext<typeof Job, "Work">["store"]

const pushInPlace = (store: Store, line: string) =>
  store.update("lines", (lines) => {
    lines.push(line)
    return lines
  })

describe.each(places)("%s", (place) => {
  it.live.each(["a wait", "`.on`"])(
    "a change in place remains if its handler stays, and is reverted if it fails (handlers of: %s)",
    (kind) => {
      const cases = {
        Poke: ({ stay, store }: { store: Store; stay: () => Stay }) => Effect.as(pushInPlace(store, "poke"), stay()),
        Go: ({ store }: { store: Store }) => Effect.andThen(pushInPlace(store, "go"), Effect.fail("down"))
      }
      const work = () => (kind === "a wait" ? Job.wait("Work", cases) : busy.on(cases))
      // A compensation may read the store, so one anywhere in the workflow is a reason to revert the change.
      const next = () => Job.task("Next", ({ to }) => to.Done()).undo(() => Effect.void)
      return Effect.map(playJob(place, { work, next, actions: { 1: "Poke", 2: "Go" } }), ({ run }) =>
        expect([run.status, run.store]).toEqual([place === "in memory" ? "failed" : "blocked", { lines: ["poke"] }])
      )
    }
  )

  it.live("a run lists the signals that are left over in their order, without those that may be dropped", () => {
    const work = () =>
      busy.on({ Nudge: () => Effect.never, Skip: done, Ask: ({ stay }) => stay(undefined), Poke: done })
    const actions = { 1: "Go", 2: "Nudge", 3: "Skip", 4: "Ask", 5: "Poke", 6: "Go", 7: "cancel" } as const
    return Effect.map(playJob(place, { work, actions }), ({ run }) =>
      expect(run).toMatchObject({ leftOver: ["Go", "Nudge", "Poke", "Go"].map((signal) => ({ signal })) })
    )
  })

  it.live.each([
    ["has no compensation", 1],
    ["has a compensation", 0]
  ] as const)(
    "a signal that never reaches the join is reported once, unless it is undone (its branch: %s)",
    ([, n]) => {
      const split = Job.split("Work", { go: Workflow.signal("Go"), nudge: Workflow.signal("Nudge") })
      const work = () =>
        (n === 0 ? split.journal({}).undo({ go: () => Effect.void }) : split).join(Join.all, done).on({ Poke: done })
      return Effect.map(playJob(place, { work, actions: { 1: "Go", 2: "Poke" } }), ({ warnings }) =>
        expect(warnings.filter((warning) => warning.includes("no join function has used"))).toHaveLength(n)
      )
    }
  )
})

it.live("in a journal, each handler gets its own copy of the input and the payload", () => {
  const work = (log: Log) =>
    busy.on({
      Poke: ({ input, payload, stay }) => Effect.as(log.add(`${input.push("x")} ${payload.push("x")} at`), stay())
    })
  return Effect.map(linesOf("in a journal", { work, actions: { 1: "Poke", 2: "Poke" } }), (lines) =>
    expect(lines).toEqual(["1 1 at 1", "1 1 at 2"])
  )
})

it.live(
  "in a journal, a handler that ends the state runs again if a branch has set a key without seeing its change",
  () => {
    const addSlowly = (store: Store, line: string, minutes: number) =>
      Effect.flatMap(store.get("lines"), (lines) =>
        Effect.delay(store.set("lines", [...lines, line]), minutes * minute)
      )
    const work = (log: Log) =>
      Job.split("Work", { add: ({ store }) => addSlowly(store, "work", 3), idle: () => Effect.never })
        .journal({ add: Schema.Void })
        .join(Join.all, done)
        .on({
          Poke: (context) =>
            Effect.andThen(addSlowly(context.store, "poke", 0), Effect.delay(log.end("poke")(context), 5 * minute))
        })
    return Effect.map(playJob("in a journal", { work, actions: { 1: "Poke" } }), ({ lines, warnings }) =>
      expect([lines, warnings]).toEqual([["poke 6", "poke 11"], []])
    )
  }
)
