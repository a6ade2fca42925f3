/** Finds the features whose API a release does not have yet. Lives with them could not be compared. */
import type { Life } from "../life/Life.ts"
import type { Player } from "./Comparison.ts"

const plain: Life = { steps: [{ id: "S0" }] }
const done = "o-1 is done"

/** Features that are newer than e4a4cf55, as `--without` names them. Each has a life, and a line of its ledger if the feature works. */
const newer: Record<string, readonly [Life, string]> = {
  stream: [{ ...plain, stream: true }, done],
  letters: [{ ...plain, letters: "alone" }, done],
  sharedRate: [{ steps: [{ id: "S0", sharedRate: true }] }, done],
  // Only a release that backs off is too late for the timeout with its third attempt.
  backsOff: [
    {
      steps: [{ id: "S0", sharedRate: true, retry: "short", timeout: "all" }],
      faults: [{ step: "S0", times: 2 }],
      backsOff: true
    },
    "o-1 is failed"
  ],
  // A release that finishes the state before it pauses is done before the cancellation.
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
  byKey: [
    { steps: [{ id: "S0", undo: true, byKey: true }, { id: "S1" }], faults: [{ step: "S1" }] },
    "o-1/S0:/x to first is refunded"
  ],
  undoOnce: [
    { steps: [{ id: "S0", kind: "once", undo: true, undoOnce: true }, { id: "S1" }], faults: [{ step: "S1" }] },
    "o-1/S0:/x to books is refunded"
  ]
}

const refuse = (cause: unknown): never => {
  throw new Error("The simulator cannot play a life of one step on that commit: use e4a4cf55 or a later one", { cause })
}

export const missingFeatures = async (release: Player): Promise<ReadonlyArray<string>> => {
  const { violation } = await release(plain).catch(refuse)
  if (violation) refuse(violation)
  const missing: Array<string> = []
  for (const [name, [life, line]] of Object.entries(newer)) {
    const { ledger, violation } = await release(life)
    if (violation || !ledger.includes(line)) missing.push(name)
  }
  return missing
}
