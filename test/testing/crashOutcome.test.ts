/** A workflow that never works ends the same way after every crash, so its crash test must show that it failed. */
import { Workflow } from "sluice"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { expect, expectTypeOf, it } from "vitest"
import * as z from "zod"

class Trip extends Workflow.durable("Trip", { timeout: "1 minute" })
  .state("Book", z.void(), ["Booked"])
  .exit("Booked", z.int())
  .start("Book") {}

const crashTest = async (book: (calls: number) => number) => {
  let calls = 0
  const lines: Array<string> = []
  const log = (line: string) => void lines.push(line)
  const trip = Trip.implement({ Book: ({ to }) => to.Booked(book(++calls)) })
  const test = Testing.crashes(trip, undefined, { reset: () => (calls = 0) })
  const report = await toPromise(test, { logger: { info: log, warn: log, error: log } })
  return { report, blocks: lines.filter((line) => line.includes("was blocked")) }
}

function findRoom(): never {
  throw new TypeError("no room")
}

it("the report of a working workflow has its typed outcome", async () => {
  const { blocks, report } = await crashTest(() => 7)
  expectTypeOf(report.outcome?.payload).toEqualTypeOf<number | undefined>()
  expect([report.outcome, blocks]).toEqual([{ _tag: "Booked", payload: 7 }, []])
})

it("a run that is blocked until it times out survives, but has no outcome, and its error is logged once", async () => {
  const { blocks, report } = await crashTest(findRoom)
  Testing.assertSurvives(report)
  expect([report.outcome, report.run.status]).toEqual([undefined, "failed"])
  expect(blocks).toEqual([
    expect.stringMatching(/without a crash: state 'Book' has failed: TypeError: no room.*at findRoom/s)
  ])
})

it("an error that blocks the run only after a crash is logged once", async () => {
  const { blocks } = await crashTest((calls) => (calls > 1 ? findRoom() : 7))
  expect(blocks).toEqual([expect.stringContaining("after a crash: state 'Book' has failed: TypeError: no room")])
})
