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

const crashTest = (book: (calls: number) => number, onBlocked?: () => undefined) => {
  let calls = 0
  const trip = Trip.implement({ Book: ({ to }) => to.Booked(book(++calls)) })
  const test = Testing.crashes(trip, undefined, { reset: () => (calls = 0), onBlocked })
  return toPromise(test, { logger: { info() {}, warn() {}, error() {} } })
}

function findRoom(): never {
  throw new TypeError("no room")
}

it("the report of a working workflow has its typed outcome", async () => {
  const report = await crashTest(() => 7)
  Testing.assertSurvives(report)
  expectTypeOf(report.outcome?.payload).toEqualTypeOf<number | undefined>()
  expect(report.outcome).toEqual({ _tag: "Booked", payload: 7 })
})

it("a run that is blocked until it times out fails the test with its error", async () => {
  const report = await crashTest(findRoom)
  expect(() => Testing.assertSurvives(report)).toThrow(
    /without a crash: state 'Book' has failed: TypeError: no room.*at findRoom/s
  )
})

it("a block that the test plans survives, but has no outcome", async () => {
  const report = await crashTest(findRoom, () => undefined)
  Testing.assertSurvives(report)
  expect([report.outcome, report.run.status]).toEqual([undefined, "failed"])
})

it("an error that blocks the run only after a crash fails the test", async () => {
  const report = await crashTest((calls) => (calls > 1 ? findRoom() : 7))
  expect(() => Testing.assertSurvives(report)).toThrow("after a crash: state 'Book' has failed: TypeError: no room")
})
