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

class Payout extends Workflow.define("Payout")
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
  readonly isNamed?: boolean
  readonly toRow?: (to: string) => Row
}

/** The result lists the successes, and then the interrupted rows. */
const payoutOf = (bank: Bank, accounts: string, program: Program) => {
  const { isNamed = true, rule = Join.allSettled, source, toRow = (to) => ({ to }) } = program
  const name = ({ item }: { readonly item: Row }) => item.to
  return Payout.implement({
    Pay: Payout.forEach(
      "Pay",
      () => source([...accounts].map(toRow)),
      ({ item, run }) => bank.pay(item.to, run),
      { concurrency: 1, ...(isNamed && { name }) }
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

class Account {
  readonly to: string

  constructor(to: string) {
    this.to = to
  }
}

const unstorable = (to: string) => new Account(to)

describe("a list after a restart", () => {
  it.live.each([
    ["is unchanged", "abcd", "abcd", "abcd"],
    ["lacks the paid rows, which come first in the results", "cd", "abcd", "abcd"],
    ["lacks one paid row", "dca", "bdca", "abdc"]
  ] as const)("%s", ([, later, outcome, paid]) => expectAfterRestart({ source: list }, later, outcome, paid))

  it.live("counts the paid rows that it lacks before it starts others", () =>
    expectAfterRestart({ source: list, rule: Join.atLeast(3) }, "dce", "abd ce", "abd")
  )
})

describe.each([["a list", list] as const, ...lazySources])(
  "%s of rows that the journal cannot restore",
  (_, source) => {
    it.live("continues if it still has the paid rows", () =>
      expectAfterRestart({ source, toRow: unstorable }, "abcd", "abcd", "abcd")
    )

    it.live("continues under a rule that may decide early", () =>
      expectAfterRestart({ source, toRow: unstorable, rule: Join.atLeast(4) }, "abcd", "abcd", "abcd")
    )

    it.live("blocks the run if it lacks a paid row", () =>
      expectAfterRestart({ source, toRow: unstorable }, "b", "blocked", "ab")
    )
  }
)

describe.each(lazySources)("%s after a restart", (kind, source) => {
  it.live("gives the join the paid rows that it lacks", () => expectAfterRestart({ source }, "cd", "abcd", "abcd"))

  it.live("keeps its new order if the join reads all of it", () =>
    expectAfterRestart({ source }, "dcba", "dcba", "abdc")
  )

  it.live.each<[string, unknown]>([
    ["`within`", Join.allSettled({ within: "1 hour" })],
    ["`until`", Join.allSettled({ until: () => false })],
    ["`failures`", Join.allSettled({ failures: 1 })],
    ["`atLeast`", Join.atLeast(4)]
  ])("lists each paid row at its old index, before the row that has it now, if %s may end the join early", ([, rule]) =>
    expectAfterRestart({ source, rule }, "dcba", "adbc", "abdc")
  )

  it.live("counts the paid rows first, and lists only the unpaid rows that it has read as interrupted", () =>
    expectAfterRestart({ source, rule: Join.atLeast(3) }, "dabce", kind === "a stream" ? "adb ce" : "adb", "abd")
  )

  it.live("holds back a new unnamed row until the earlier rows have reappeared", () =>
    expectAfterRestart({ source, isNamed: false }, "eabcd", "eabcd", "abcde")
  )

  it.live("blocks the run instead of paying a new unnamed row if an earlier row never reappears", () =>
    expectAfterRestart({ source, isNamed: false }, "ebcd", "blocked", "abc")
  )
})
