/** The outcome of each stored situation after 40 days. It is what 0.13.0 does with its own runs. */
export const outcomes: Record<string, ReadonlyArray<string>> = {
  Caught: ["~/0/after/10/catch voucher for refused of ~/0/after/10", "Caught is done at Done"],
  Guarded: ["~/0 attempt 2", "Guarded is done at Done"],
  Total: ["answer: the total is 80", "~/0/1.slow pay", "~/0/1.refused pay", "Total is done at Done"],
  Booking: ["~/0/refund cancel b-17 of ~/0", "Booking is done at Done"],
  Ids: ["~/0/1.17 pay number 17 at 1", "~/0/1.18 pay string 18 at 2", "Ids is done at Done"],
  Mails: ["~/0/1.mail-a send 1970 42 true", "~/0/1.mail-b send 1970 42 true", "Mails is done at Done"],
  Timers: ["~/0/after/1728000000 soon", "Timers is waiting at Work"],
  Unstarted: ["Unstarted is cancelled at Work"],
  Activity: ["~/1/1.card/refund refund 40 for receipt of ~/1/1.card", "Activity is cancelled at Pack"],
  Refund: [
    "answer: Reserve done, Charge failed refused, Charge done",
    "~/1/refund refund 40 for receipt of ~/1",
    "Refund is failed at Pack"
  ],
  Aborted: ["Aborted is undoing at Pack"],
  Crashed: ["Crashed is undoing at Pack"],
  Skipped: ["~/2/refund refund of ~/2", "Skipped is cancelled at Pack"],
  Own: ["~/0/refund refund of ~/0", "Own is failed at Settle"],
  Renewed: ["~/1 settle", "Renewed is done at Done"],
  Deferred: ["~/0 pay", "Deferred is cancelled at Survey"],
  Late: [
    "~/0/1/0/refund refund of ~/0/1/0",
    "~/0/catch/RunTimeout apologize of ~/0",
    "Late is done at Done",
    "~/0/1 is failed at Confirm"
  ],
  Replaced: ["~/0/2/0 pay", "Replaced is done at Done", "~/0/1 is cancelled at Work", "~/0/2 is done at Done"],
  Form: ["answer: status 303", "~/0 pay", "Form is done at Done"],
  Original: [
    "answer: Original, at step 0",
    "Original-fork/0 pay",
    "Original is done at Done",
    "Original-fork is done at Done"
  ],
  Kept: ["Kept is done at Done"],
  Codec: ["answer: needs a codec", "~/0 pay", "Codec is done at Done"],
  Left: ["answer: Pay 40 is left over: failed, signal by Ada", "Left is done at Done"]
}
