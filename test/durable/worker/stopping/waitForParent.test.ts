/** How long a child waits for its parent to handle a signal or timer is a pure function, so it is tested without a run. */
import { describe, expect, it } from "vitest"
import {
  type ChildWorker,
  type PendingEvents,
  type StepRequest,
  waitForParent
} from "../../../../src/durable/worker/stopping/parentFirst.ts"

/** The worker started at 100,000 ms. The child asks at 200,000 ms, and its unloaded parent got a signal at 199,000 ms. */
const [startedAt, now, sentAt] = [100_000, 200_000, 199_000]

interface Situation extends Partial<Pick<PendingEvents, "loadedAt" | "signalTimes">>, Partial<StepRequest> {
  readonly timerTimes?: ReadonlyArray<number>
  readonly parentWorker?: ReturnType<ChildWorker["workerFor"]>
  readonly isShuttingDown?: boolean
  readonly workerStartedAt?: number
  /** The timeout of a call of `work`, which began when the worker started. */
  readonly callMillis?: number
}

const waitIn = ({
  callMillis,
  isShuttingDown = false,
  loadedAt = "unloaded",
  parentWorker = "available",
  signalTimes = [sentAt],
  timerTimes = [],
  workerStartedAt = startedAt,
  ...request
}: Situation) =>
  waitForParent(
    { workflow: "Cart", version: 1, loadedAt, signalTimes, otherTimes: () => timerTimes },
    "child",
    { askedAt: now, deadline: undefined, signalledAt: undefined, ...request },
    {
      startedAt: workerStartedAt,
      shutdown: { hasBegun: isShuttingDown },
      invocation:
        callMillis === undefined ? undefined : { began: workerStartedAt, timeout: callMillis, workers: [], jobs: [] },
      now: () => now,
      workerFor: () => parentWorker
    }
  )

type Case = readonly [condition: string, situation: Situation, expected: number | "inJournal"]

const check = (cases: ReadonlyArray<Case>) =>
  it.each(cases)("%s", (_, situation, expected) => expect(waitIn(situation)).toBe(expected))

describe("a child starts immediately", () =>
  check([
    ["if its parent has nothing to handle", { signalTimes: [] }, 0],
    ["if its parent's timer is not due yet", { signalTimes: [], timerTimes: [now + 1] }, 0],
    ["if the signal came after the child's final step was due", { finalStepDueAt: sentAt - 1 }, 0],
    [
      "if the loaded parent may be waiting for the child's reply",
      { loadedAt: now, signalledAt: now, signalTimes: [0] },
      0
    ],
    ["if its parent needs the child's own slot", { parentWorker: "needsOurSlot" }, 0],
    ["if its parent was loaded within a second of the signal", { loadedAt: sentAt + 1000 }, 0],
    ["if another process has its parent, and this one saw the signal come", { loadedAt: "elsewhere" }, 0],
    ["if its parent has had 30 seconds", { signalTimes: [now - 30_000], parentWorker: "full" }, 0]
  ]))

describe("a child waits in memory", () =>
  check([
    ["until 30 seconds after its parent's signal", {}, 29_000],
    ["for a timer that is due just as it asks", { signalTimes: [], timerTimes: [now] }, 30_000],
    ["from the oldest event on", { timerTimes: [now - 10_000] }, 20_000],
    ["if the signal came just as its final step was due", { finalStepDueAt: sentAt }, 29_000],
    ["only five seconds for a parent that this process cannot execute", { parentWorker: "none" }, 4000],
    ["30 seconds from the load of a late parent", { signalTimes: [now - 2001], loadedAt: now - 1000 }, 29_000],
    [
      "if its own signal is older than the parent's load",
      { signalTimes: [0], loadedAt: now, signalledAt: now - 1 },
      30_000
    ],
    [
      "even on a full worker, once the parent is loaded",
      { signalTimes: [0], loadedAt: now, parentWorker: "full" },
      30_000
    ],
    [
      "for a parent whose process may have died before this one began",
      { loadedAt: "elsewhere", workerStartedAt: sentAt },
      29_000
    ],
    ["30 seconds from the worker's start", { signalTimes: [0], workerStartedAt: now - 5000 }, 25_000],
    ["a quarter of the time until its own timeout", { deadline: sentAt + 40_000 }, 9000],
    ["a quarter of the time until its parent's next timer", { timerTimes: [sentAt + 20_000] }, 4000],
    ["at least a second, however near its timeout is", { signalTimes: [now], deadline: now + 10 }, 1000]
  ]))

describe("a child waits in the journal", () =>
  check([
    ["during a shutdown", { isShuttingDown: true }, "inJournal"],
    ["while its parent's worker is full", { parentWorker: "full" }, "inJournal"]
  ]))

describe("in a call of `work` with a timeout of 20 seconds, a child", () => {
  const call = { callMillis: 20_000, workerStartedAt: now - 1000 }
  const timer = { ...call, signalTimes: [], timerTimes: [0] }
  const old = { ...call, signalTimes: [0], workerStartedAt: now - 5000 }
  check([
    ["waits a quarter of the call for a signal", call, 4000],
    ["then waits for a later call, if the parent is still not loaded", old, "inJournal"],
    ["then starts, if the parent is loaded", { ...old, loadedAt: now - 5000 }, 0],
    ["then starts, if no worker of the call can load the parent", { ...old, parentWorker: "none" }, 0],
    ["waits for a timer during half of the time in which steps may start", timer, 4000],
    [
      "waits a 25th of that time if its step was cut off before",
      { ...timer, workerStartedAt: now, wasInterrupted: true },
      400
    ],
    [
      "waits the full half for a signal, even if its step was cut off",
      { ...call, parentWorker: "none", wasInterrupted: true },
      4000
    ]
  ])
})
