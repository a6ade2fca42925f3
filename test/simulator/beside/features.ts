/** Detects which features an earlier release lacks, so that a comparison can leave out the scenarios that use them. */
import type { Choices } from "../life/generate.ts"
import type { Life } from "../life/Life.ts"
import type { Player } from "./Comparison.ts"

const plain: Life = { steps: [{ id: "S0" }] }
const done = "o-1 is done"

/**
 * Features added after 0.1.0c, named as in `--without`. Each has a probe scenario, and a ledger line that appears only
 * if the feature works.
 */
const newer: Record<string, readonly [Life, string]> = {
  stream: [{ ...plain, stream: true }, done],
  letters: [{ ...plain, letters: "alone" }, done],
  activity: [{ steps: [{ id: "S0", kind: "split", activity: true }] }, done],
  group: [{ ...plain, group: true }, done],
  phases: [{ steps: [{ id: "S0", catch: "refuse" }], phases: 1000 }, done],
  // An older release meets the deadline when the delay ends, and by then has made the payment permanent.
  phaseDelays: [
    {
      steps: [
        { id: "S0", undo: true },
        { id: "S1", date: true, final: true, giveUp: "refuse" }
      ],
      phases: 30_000
    },
    "o-1/S0:/x to first is refunded"
  ],
  // Release 0.10.0 takes the unknown value of `early` for "keep", and so handles the stray signal.
  bursts: [{ ...plain, bursts: [{ act: "Bye" }, { act: "Answer" }] }, done],
  sharedRate: [{ steps: [{ id: "S0", sharedRate: true }] }, done],
  // If the release honours `retryAfter`, the third attempt comes after the timeout and the run fails.
  backsOff: [
    {
      steps: [{ id: "S0", sharedRate: true, retry: "short", timeout: "all" }],
      faults: [{ step: "S0", times: 2 }],
      backsOff: true
    },
    "o-1 is failed"
  ],
  // An older release finishes the state before pausing, so the run completes before it can be cancelled.
  pauseAtRate: [
    {
      steps: [{ id: "S0", kind: "forEach", name: true, journal: true, sharedRate: true }],
      events: [
        { act: "pause", step: "S0", after: 500 },
        { act: "cancel", step: "S0", after: 8000 }
      ]
    },
    "o-1 is cancelled"
  ],
  // An older release ignores the condition, and keeps all three payments.
  until: [
    { steps: [{ id: "S0", kind: "split", join: "allSettled", until: "two", undo: true, byKey: true }] },
    "o-1/S0:/2 to first is refunded"
  ],
  // An older release refuses the request, so the run is still waiting when it is cancelled.
  "act=retryNow": [
    {
      steps: [{ id: "S0", retry: "long" }],
      faults: [{ step: "S0", times: 1 }],
      events: [
        { act: "retryNow", step: "S0", after: 1000 },
        { act: "cancel", step: "S0", after: 5000 }
      ]
    },
    done
  ],
  byKey: [
    { steps: [{ id: "S0", undo: true, byKey: true }, { id: "S1" }], faults: [{ step: "S1" }] },
    "o-1/S0:/x to first is refunded"
  ],
  undoOnce: [
    { steps: [{ id: "S0", kind: "once", undo: true, undoOnce: true }, { id: "S1" }], faults: [{ step: "S1" }] },
    "o-1/S0:/x to books is refunded"
  ]
}

const throwUnsupportedCommit = (cause: unknown): never => {
  throw new Error("The simulator cannot play a life of one step on that commit: use e4a4cf55 or a later one", { cause })
}

export const missingFeatures = async (
  release: Player,
  { durable, forward }: Choices
): Promise<ReadonlyArray<string>> => {
  const { violation } = await release(plain).catch(throwUnsupportedCommit)
  if (violation) throwUnsupportedCommit(violation)
  if (durable || forward) {
    const { blocks } = await release({
      ...plain,
      faults: [{ step: "S0" }],
      forward: "retry",
      ...(durable && { durable })
    })
    if (blocks.length === 0)
      throw new Error(`That commit is too old for \`--${durable ? "durable" : "forward"}\`: use a later one`)
  }
  const missing: Array<string> = []
  for (const [name, [life, line]] of Object.entries(newer)) {
    const { ledger, violation } = await release(life)
    if (violation || !ledger.includes(line)) missing.push(name)
  }
  return missing
}
