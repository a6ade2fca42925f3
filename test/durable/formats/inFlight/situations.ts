/**
 * The ways in which 0.12.0 has left runs in flight, and what happens to each run after the upgrade. Never change the
 * situations, because `old/save.js` has stored and recorded them.
 */

/**
 * An operator's command, or something to wait for. `asks pay` waits for the request `pay`, `is blocked` for a status,
 * `in Confirm` for a state, and `rests` for a second and a half.
 */
export type Action =
  | `${"asks" | "is" | "in" | "signal"} ${string}`
  | "cancel"
  | "fork"
  | "pause"
  | "rests"
  | "resume"
  | "retry"
  | "undoAgain"

/**
 * Requests are named by their beginning, so `refund` also stands for `refund a`. `pay#2` is only the second payment, and
 * `pay@a` is that of item `a`'s child.
 */
export interface Situation {
  /** The requests that fail until the upgrade. */
  readonly fails?: ReadonlyArray<string>
  readonly failsOnce?: ReadonlyArray<string>
  readonly alwaysFails?: ReadonlyArray<string>
  /** The requests that get no response until the upgrade. */
  readonly hangs?: ReadonlyArray<string>
  /** What happens between the start of the run and the crash. */
  readonly before: ReadonlyArray<Action>
  /** What a client of 0.12.0 does after the crash. */
  readonly whileDown?: ReadonlyArray<Action>
  readonly after?: ReadonlyArray<Action>
}

const go = ["in Confirm", "signal Go"] as const

const killedIn = (request: string, after: Situation["after"] = go): Situation => ({
  hangs: [request],
  before: [`asks ${request}`],
  after
})

const cancelledIn = (request: string): Situation => ({ ...killedIn(request, []), whileDown: ["cancel"] })

const waiting: Situation = { before: ["in Confirm"], after: go }

const cancelledLater: Situation = { before: ["in Confirm"], after: ["cancel"] }

const rollingBackIn = (request: string): Situation => ({
  hangs: [request],
  before: ["in Confirm", "cancel", `asks ${request}`]
})

const lists = {
  running: killedIn("pay b"),
  shrunk: killedIn("pay b"),
  cancelled: cancelledIn("pay b"),
  finished: cancelledLater
}

const failsFirstCall = { failsOnce: ["ship"], hangs: ["ship#2"], before: ["asks refund", "rests"] } as const

/** By workflow. The id of a run is `<workflow>-<situation>`. */
export const situations: Record<string, Record<string, Situation>> = {
  // `Workflow.define` with `.compensate`.
  Order: {
    running: killedIn("ship"),
    waiting,
    cancelledLater,
    paused: { before: ["in Confirm", "pause", "is paused"], after: ["resume", ...go] },
    failed: { fails: ["ship"], before: ["is failed"] },
    cancelled: { before: ["in Confirm", "cancel", "is cancelled"] },
    failing: { fails: ["ship"], hangs: ["refund"], before: ["asks refund"] },
    rollingBack: rollingBackIn("release"),
    refundFailed: { fails: ["ship", "refund"], before: ["is failed"], after: ["undoAgain", "asks refund"] },
    unfinished: cancelledIn("pay"),
    undoingUnfinished: { fails: ["pay"], ...killedIn("refund") },
    retried: { failsOnce: ["ship"], hangs: ["pay#2"], before: ["is failed", "retry", "rests"], after: go },
    retriedAndCancelled: { failsOnce: ["ship"], before: ["is failed", "retry", "in Confirm"], after: ["cancel"] },
    forked: { before: ["in Confirm", "fork", "rests"], after: go }
  },
  SkippedRollback: { failed: { fails: ["ship"], before: ["is failed"], after: ["undoAgain", "asks release"] } },
  OnFailure: {
    retried: { fails: ["ship"], before: ["is blocked"], after: ["retry", ...go] },
    cancelled: { fails: ["ship"], before: ["is blocked"], after: ["cancel", "is cancelled"] }
  },
  Branches: {
    running: killedIn("book hotel"),
    cancelled: cancelledIn("book hotel"),
    finished: cancelledLater,
    rollingBack: rollingBackIn("cancel air"),
    failing: { fails: ["book hotel"], ...killedIn("cancel air") }
  },
  PlainBranches: {
    finished: cancelledLater,
    rollingBack: rollingBackIn("cancel air"),
    failing: { fails: ["book hotel"], ...killedIn("cancel air") }
  },
  PlainItems: { finished: cancelledLater, rollingBack: rollingBackIn("refund b") },
  Receipt: { finished: cancelledLater, rollingBack: rollingBackIn("refund") },
  AfterJoin: { waiting, cancelledLater, rollingBack: rollingBackIn("cancel trip") },
  AfterCatch: { paid: cancelledLater, caught: { alwaysFails: ["pay"], ...cancelledLater } },

  // Catches, hedges and activities.
  Catch: {
    inCatch: { alwaysFails: ["pay"], ...killedIn("voucher") },
    beforeCatch: { alwaysFails: ["pay"], ...killedIn("pay") }
  },
  UndoAndCatch: {
    inCatch: { alwaysFails: ["pay"], ...killedIn("voucher") },
    inUndo: { alwaysFails: ["pay"], ...killedIn("refund") }
  },
  ItemCatch: { inCatch: { alwaysFails: ["pay b"], ...killedIn("voucher b") } },
  Hedge: { running: { hangs: ["pay"], before: ["asks pay", "rests"], after: go } },
  HedgeWithUndo: {
    running: { hangs: ["pay"], before: ["asks pay", "rests"], after: go },
    cancelled: { hangs: ["pay"], before: ["asks pay", "rests"], whileDown: ["cancel"] }
  },
  Activity: { running: killedIn("pay"), cancelled: cancelledIn("pay"), finished: cancelledLater },

  // A forEach that has begun. In `shrunk`, the list lacks its first item after the upgrade.
  NamedItems: lists,
  UnnamedItems: lists,
  UnnamedObjects: lists,
  StreamedItems: lists,

  // Children in memory. The call leads to a final exit, because 0.12.0 could not undo such a child from a later state.
  MemoryParent: {
    duringPayment: killedIn("pay", []),
    afterPayment: killedIn("ship", []),
    cancelled: cancelledIn("ship"),
    rollingBack: { hangs: ["ship", "refund"], before: ["asks ship", "cancel", "asks refund"] }
  },
  MemoryRepeater: { running: failsFirstCall },
  MemoryGrandparent: { afterPayment: killedIn("ship", []) },

  // Durable children.
  Parent: {
    duringPayment: killedIn("pay"),
    afterPayment: killedIn("ship"),
    cancelled: cancelledIn("ship"),
    finished: cancelledLater,
    rollingBack: rollingBackIn("refund"),
    childFailed: { fails: ["ship"], before: ["is blocked"], after: ["cancel", "is cancelled"] }
  },
  Repeater: {
    running: { ...failsFirstCall, after: go },
    finished: { failsOnce: ["ship"], ...cancelledLater },
    successorFailed: { fails: ["ship"], before: ["is blocked"], after: ["cancel", "is cancelled"] }
  },
  UndoneCall: { finished: cancelledLater },
  Batch: {
    paused: { hangs: ["refund"], before: ["asks pay", "rests", "cancel", "asks refund", "rests"] },
    siblingFailed: { fails: ["pay@a"], before: ["is blocked"], after: ["cancel", "is cancelled"] }
  },
  Stalling: { stalled: { before: ["asks pay", "rests", "rests"], after: go } },
  Settling: { undoneEarly: { before: ["asks pay", "rests", "rests"], after: go } },
  LimitedCall: { blocked: { before: ["is blocked"], after: ["cancel", "is cancelled"] } },
  TimedOutChild: {
    blocked: { before: ["is blocked"], after: ["cancel", "is cancelled"] },
    rollingBack: { hangs: ["refund"], before: ["asks refund"] }
  },

  Final: {
    cancelled: cancelledIn("ship"),
    cancelledBefore: cancelledIn("pay"),
    rollingBack: { hangs: ["ship", "recall"], before: ["asks ship", "cancel", "asks recall"] }
  },

  // The store. The total appears in the request `total`.
  Store: {
    running: killedIn("count"),
    waitingForRetry: { fails: ["count"], before: ["asks count", "is waiting"], after: go }
  },
  StoreAndCatch: { inCatch: { alwaysFails: ["count"], ...killedIn("voucher") } },
  Once: { committed: killedIn("after once"), finished: waiting },

  // Timers and signals.
  Reminder: {
    spent: { before: ["asks hint", "is waiting"], after: ["asks remind", "signal Go"] },
    running: killedIn("hint", ["asks remind", "signal Go"]),
    failed: { fails: ["hint"], before: ["is blocked"], after: ["retry", "asks hint", "signal Go"] }
  },
  Delay: { waiting: { before: ["is waiting"], after: go } },
  Inbox: {
    queued: { hangs: ["pay"], before: ["asks pay", "signal Tip", "signal Tip", "signal Go"] },
    sentWhileDown: { before: ["in Confirm"], whileDown: ["signal Tip", "signal Hint", "signal Go"] },
    inHandler: { hangs: ["tip"], before: ["in Confirm", "signal Tip", "asks tip", "signal Go"] },
    leftOver: { hangs: ["pay"], before: ["asks pay", "signal Tip", "cancel", "is cancelled"] }
  }
}

/** Only SQLite and PostgreSQL can store these workflows' runs. */
export const needSql: ReadonlyArray<string> = ["Once"]
