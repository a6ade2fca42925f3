/**
 * The outcome of each stored situation. It is what 0.2.0 does with its own runs, except that a failure blocks, an ended
 * run is forked rather than retried, and an undo that had not begun gets the key of `.undo`.
 */
export const outcomes: Record<string, ReadonlyArray<string>> = {
  Doubted: ["~/3/refund release of ~/3", "Doubted is cancelled at Pay"],
  Undecided: ["~/5 pay 2", "Undecided is done at Done"],
  Confirmed: ["~/5 pay 2", "Confirmed is done at Done"],
  Reread: [
    "Reread-fork/0 reserve",
    "Reread-fork/1/1.a pay",
    "Reread-fork/1/1.b pay",
    "Reread is failed at Ship",
    "Reread-fork is done at Done"
  ],
  Ordered: ["~/0/refund release of ~/0", "Ordered is failed at Ship"],
  Forked: [
    "Forked is failed at Ship: CompensationFailed, The fork 'Forked-fork' needs this step",
    "Forked-fork is done at Done"
  ],
  Empty: ["~/0/refund release of ~/0", "Empty is cancelled at Ship"],
  Cancelled: ["Cancelled is done at Done", "~/0/1.a is cancelled at Ship"],
  Stuck: [
    "Stuck is blocked at Call: state 'Call' has failed: RunCancelled: Run '~/0/1' of workflow 'StuckChild' was cancelled",
    "~/0/1 is failed at Ship: CompensationFailed"
  ],
  Resolved: [
    "Resolved-fork/0/1/1/1.flight flight",
    "Resolved-fork/0/1/1/1.hotel hotel",
    "Resolved is failed at Call",
    "~/0/1 is undone at Pay",
    "Resolved-fork is done at Done",
    "Resolved-fork/0/1 is done at Done"
  ],
  // The child in memory had undone a step, so a durable child would send a refunded key again.
  Partly: ["Partly is blocked at Call: an earlier release began the child 'PartlyChild' of state 'Call' in memory"],
  Replaced: ["answer: `retry` needs a run that has not ended", "~/0/1 is failed at Ship", "~/0/2 is failed at Ship"],
  Retried: ["~/0/1/2/refund release of ~/0/1/2", "Retried is cancelled at Call", "~/0/1 is undone at Done"],
  Refused: ["answer: NotWaiting", "Refused is failed at Open"],
  Started: ["answer: accepted", "~/0 send day 1", "Started is done at Done"],
  Limited: ["Limited is waiting at Serve", "Limited-next is queued at Open"],
  Overdue: [
    "answer: it waits for the Promise of state 'Pay', which was interrupted and may have to be undone",
    "~/1 pay",
    "Overdue is done at Done"
  ],
  Lost: ["Lost is blocked at Ship: Poison run: its process fell silent 1 times in state 'Ship'"]
}
