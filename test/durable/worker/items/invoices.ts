/** A billing run over a table of invoices that changes while they are paid. */
import { Effect, Layer, Schema, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"

export class Bill extends Workflow.durable("Bill", { timeout: "7 days" })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Array(Schema.String))
  .start("Pay") {}

export interface Invoice {
  readonly id: string
  readonly account: string
}

export const oldestUnpaid = (bank: Bank): Array<Invoice> =>
  [..."abcdef"].flatMap((id) => (bank.statement.includes(`+${id}`) ? [] : { id, account: id })).slice(0, 3)

export const byId = { name: ({ item }: { readonly item: Invoice }) => item.id }

type Source = Iterable<Invoice> | AsyncIterable<Invoice> | Stream.Stream<Invoice>

export const sources = {
  array: (rows) => rows,
  iterator: (rows) => rows.values(),
  Stream: (rows) => Stream.fromIterable(rows)
} satisfies Record<string, (rows: Array<Invoice>) => Source>

export const playBills = playWith(Durable.client(Bill))

export const billAfter = (seconds: number) => Effect.delay(Durable.get(Bill, "b"), seconds * 1000)

/** Starts the run, and interrupts its worker after one second. */
export const interruptBill = <E>(bill: Workflow.Workflow<typeof Bill, E, never>) =>
  Effect.gen(function* () {
    const stop = yield* boot(Layer.fresh(Durable.layer(bill, abruptly)))
    yield* Durable.start(Bill, undefined, { id: "b" })
    yield* Effect.delay(stop, "1 second")
  })

export const keyCountOf = (bank: Bank, account: string): number =>
  new Set(bank.calls.flatMap(({ key, to }) => (to === account ? key : []))).size

/** Leaves a run with its items' rows, but without a list, as releases up to 0.12.0 did. */
export const dropList = (workflow: string, id: string) =>
  Effect.gen(function* () {
    const journal = yield* Durable.Journal
    const run = (yield* journal.find(workflow, id))!
    const { key, parts, status, visit } = run
    yield* journal.revise(
      { run: key, seq: visit.seq, standing: run, settled: parts.filter(({ kind }) => kind === "list") },
      [status]
    )
  })
