/** The outcome of each stored situation when 0.2.0 continues its own runs. */
export const outcomes: Record<string, ReadonlyArray<string>> = {
  Doubted: [
    "~/3/undo/0 release of ~/3",
    "~/5 reserve",
    "Doubted is blocked at Pay: state 'Pay' is about to get a new idempotency key"
  ],
  Undecided: ["~/5 pay 2", "Undecided is done at Done"],
  Confirmed: ["~/5 pay 2", "Confirmed is done at Done"],
  Reread: ["~/3 reserve", "Reread is blocked at Pay: state 'Pay' is about to get a new idempotency key"],
  Ordered: ["~/0/undo/0 release of ~/0", "Ordered is failed at Ship"],
  Forked: [
    "Forked is failed at Ship: CompensationFailed, The fork 'Forked-fork' needs this step",
    "Forked-fork is done at Done"
  ],
  Empty: ["~/0/undo/0 release of ~/0", "Empty is cancelled at Ship"],
  Cancelled: ["Cancelled is done at Done", "~/0/1.a is cancelled at Ship"],
  Stuck: ["Stuck is failed at Call: CompensationFailed, RunCancelled", "~/0/1 is failed at Ship: CompensationFailed"],
  Resolved: [
    "~/0/2/1/1.flight flight",
    "~/0/1/1/1.hotel hotel",
    "Resolved is done at Done",
    "~/0/1 is undone at Pay",
    "~/0/2 is done at Done"
  ],
  Partly: [
    "~/0/1/0.2 reserve",
    "~/0/1/2/1.a pay",
    "Partly is blocked at Call: state 'Pay' of the child workflow 'PartlyChild' has another payload or input than in an earlier call"
  ],
  Replaced: [
    "answer: `retry` would do its work twice, because run '~/0/2' of workflow 'ReplacedChild' has repeated it",
    "~/0/1 is failed at Ship",
    "~/0/2 is failed at Ship"
  ],
  Retried: ["~/0/1/2/undo/0 release of ~/0/1/2", "Retried is cancelled at Call", "~/0/1 is undone at Done"],
  Refused: ["answer: NotWaiting", "Refused is waiting at Open"],
  Started: ["answer: accepted", "~/0 send day 1", "Started is done at Done"],
  Limited: ["Limited is waiting at Serve", "Limited-next is queued at Open"],
  Overdue: [
    "answer: it waits for the Promise of state 'Pay', which was interrupted and may have to be undone",
    "~/1 pay",
    "Overdue is done at Done"
  ],
  Lost: ["Lost is blocked at Ship: Poison run: its process fell silent 1 times in state 'Ship'"]
}
