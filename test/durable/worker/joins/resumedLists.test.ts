/**
 * A `forEach` pays one row at a time, and its worker stops while it pays "c". The next worker gets another list. A row that
 * was paid keeps its result and its place, and no row is paid twice.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, Down, play } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .failure(Down)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.String)
  .start("Pay") {}

interface Row {
  readonly to: string
}

type Source = (rows: ReadonlyArray<Row>) => Iterable<Row> | Stream.Stream<Row>

const list: Source = (rows) => rows
const lazySources: ReadonlyArray<readonly [string, Source]> = [
  ["an iterator", (rows) => rows.values()],
  ["a stream", (rows) => Stream.fromIterable(rows)]
]

interface Program {
  readonly source: Source
  readonly rule?: unknown
}

/** The result lists the successes, and then the interrupted rows. */
const payoutOf = (bank: Bank, accounts: string, program: Program) => {
  const { rule = Join.allSettled, source } = program
  const name = ({ item }: { readonly item: Row }) => item.to
  return Payout.implement({
    Pay: Payout.forEach(
      "Pay",
      () => source([...accounts].map((to) => ({ to }))),
      ({ item, run }) => bank.pay(item.to, run),
      { concurrency: 1, name }
    )
      .journal(Schema.String)
      .join(untyped<typeof Join.allSettled>(rule), ({ results: { interrupted, successes }, to }) =>
        to.Paid(`${successes.map(name).join("")} ${interrupted.map(name).join("")}`.trim())
      )
  })
}

const expectAfterRestart = (program: Program, later: string, outcome: string, paid: string) =>
  play(function* ({ bank }) {
    const client = Effect.provide(Durable.client(Payout))
    bank.slow.set("c", 60_000)
    const stop = yield* boot(Durable.layer(payoutOf(bank, "abcd", program), abruptly))
    yield* client(Durable.start(Payout, undefined, { id: "p" }))
    yield* Effect.delay(stop, 1000)
    bank.slow.clear()
    yield* boot(Durable.layer(payoutOf(bank, later, program), abruptly))
    const run = yield* client(Effect.delay(Durable.get(Payout, "p"), "1 minute"))
    expect(run.status === "done" && "payload" in run ? run.payload : run.status).toBe(outcome)
    expect(bank.statement.join("").replaceAll("+", "")).toBe(paid)
  })

describe("a list after a restart", () => {
  it.live.each(["abcd", "cd", "dca", "e"])("is the stored one, although `items` would return %s", (later) =>
    expectAfterRestart({ source: list }, later, "abcd", "abcd")
  )

  it.live("counts the paid rows before it starts others", () =>
    expectAfterRestart({ source: list, rule: Join.atLeast(3) }, "dce", "abc d", "abc")
  )
})

describe.each(lazySources)("%s after a restart", (_, source) => {
  it.live("gives the join the paid rows that it lacks", () => expectAfterRestart({ source }, "cd", "abcd", "abcd"))

  it.live.each<[string, unknown]>([
    ["every row", Join.allSettled],
    ["`within`", Join.allSettled({ within: "1 hour" })],
    ["`until`", Join.allSettled({ until: () => false })],
    ["`failures`", Join.allSettled({ failures: 1 })],
    ["`atLeast`", Join.atLeast(5)]
  ])("lists the stored rows first, and then the new ones (the join waits for %s)", ([, rule]) =>
    expectAfterRestart({ source, rule }, "edcba", "abced", "abced")
  )

  it.live("is not read if the stored rows decide the join", () =>
    expectAfterRestart({ source, rule: Join.atLeast(3) }, "dabce", "abc", "abc")
  )
})
