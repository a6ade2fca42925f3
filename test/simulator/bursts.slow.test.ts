/** Plays bursts of `drop` signals, and plants bugs in the engine to show that their oracle notices them. */
import { Array } from "effect"
import { afterEach, expect, it, vi } from "vitest"
import { Mailbox } from "../../src/core/engine/signals/mailbox.ts"
import { RunSignals } from "../../src/core/engine/signals/RunSignals.ts"
import { Inbox } from "../../src/durable/worker/inbox/Inbox.ts"
import { generate } from "./life/generate.ts"
import { type BurstAct, burstStep, type Life } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { limitsOf } from "./scenarios/holds.ts"
import { withStorages } from "./world/storages.ts"

afterEach(() => void vi.restoreAllMocks())

const played = (life: Life) => withStorages((storages) => simulate(life, storages))

/** The worker is killed in the first handler, so the next worker finds the whole burst in the journal. */
const withKill = (...bursts: ReadonlyArray<BurstAct>): Life => ({
  steps: [{ id: "S0" }],
  bursts,
  events: [{ act: "kill", step: burstStep, on: "answer" }]
})

const [answer, say, bye, pause] = [{ act: "Answer" }, { act: "Say" }, { act: "Bye" }, { act: "pause" }] as const

const dropImmediately = () =>
  vi.spyOn(RunSignals.prototype, "shouldKeep").mockImplementation(function (this: RunSignals, signal) {
    return this.handledSignals.has(signal)
  })

const keepStraySignals = () => vi.spyOn(Mailbox.prototype, "takeIf").mockReturnValue(undefined)

const { settle } = Inbox.prototype

const leaveHandledSignalInJournal = () =>
  vi.spyOn(Inbox.prototype, "settle").mockImplementationOnce(function (this: Inbox, _, reply, call) {
    settle.call(this, undefined, reply, call)
  })

const lost = "a signal of a burst is lost"
const stray = "a stray signal of a burst is handled"

it.each<[string, Life, () => unknown, string]>([
  ["a lost signal", withKill(answer, bye), dropImmediately, lost],
  ["a lost request", withKill(answer, { ...bye, request: true }), dropImmediately, lost],
  ["a signal that is lost after a pause", withKill(pause, { ...answer, after: 3000 }, bye), dropImmediately, lost],
  ["a signal that is lost before a pause", withKill(answer, bye, { ...pause, after: 20_000 }), dropImmediately, lost],
  ["a stray signal that a later state handles", withKill(answer, answer, bye), keepStraySignals, stray],
  [
    "a stray request that a later state handles",
    withKill(answer, { ...answer, request: true }, { ...bye, after: 10 }),
    keepStraySignals,
    stray
  ],
  [
    "a signal that is handled twice",
    withKill(answer, say),
    leaveHandledSignalInJournal,
    "a signal of a burst is handled twice"
  ]
])("the simulator notices %s", async (_, life, plant, law) => {
  expect(await limitsOf(life)).toEqual([])
  plant()
  expect((await played(life)).violation?.law).toBe(law)
})

it("a signal that a paused run drops is counted as a stated limit", async () => {
  expect(await limitsOf({ steps: [{ id: "S0" }], bursts: [pause, { ...answer, after: 100 }] })).toEqual([
    "a paused run drops a `drop` signal"
  ])
})

it("the simulator finds no violation in eight scenarios with bursts", async () => {
  const lives = Array.makeBy(50, (n) => generate(n, { journal: "memory", without: ["job", "letters"] })).filter(
    ({ bursts }) => bursts
  )
  let handlerCalls = 0
  for (const life of lives.slice(0, 8)) {
    const { trace, violation } = await played(life)
    expect(violation, JSON.stringify(life)).toBeUndefined()
    handlerCalls += trace.filter((line) => line.includes("handles signal")).length
  }
  expect(handlerCalls).toBeGreaterThan(25)
})
