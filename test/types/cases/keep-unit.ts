/** Rejects a retention period that is a number without a unit. */
import { Duration } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open, work } from "sluice/promise"
import type { DurableOptions } from "sluice/types"
import * as z from "zod"

class Mail extends Workflow.durable("Mail", { timeout: "1 day" })
  .state("Send", z.string(), ["Sent"])
  .exit("Sent")
  .start("Send") {}

const mail = Mail.implement({ Send: ({ to }) => to.Sent() })
const journal = MemoryJournal.layer

Durable.layer(mail, { keep: { done: 30 } }) // expect: "keep.done needs a unit, as in '30 days'"
Durable.group().add(mail, { keep: { done: "1 day", failed: 7 } }) // expect: "keep.failed needs a unit"
export const opened = open(mail, { journal, keep: { undone: 30, done: Infinity } }) // expect: "keep.undone needs a unit"
export const worked = work(mail, { journal, keep: { cancelled: 30 } }) // expect: "keep.cancelled needs a unit"
Durable.layer(mail, { keep: { done: "1 day", faild: "1 day" } }) // expect: "'faild' is not an option of keep"

declare const options: Pick<DurableOptions, "keep">
declare const days: number
declare const period: Duration.Input
Durable.layer(mail, { keep: { done: period } })
Durable.layer(mail, options)
Durable.layer(mail, { keep: days > 1 ? { done: { days } } : undefined })
Durable.layer(mail, {
  keep: { done: 0, failed: Infinity, undone: `${days} days`, cancelled: Duration.days(1), visits: 30 }
})
export const passedOn = <O extends Pick<DurableOptions, "keep">>(options: O) =>
  open(mail, { journal, keep: options.keep })
