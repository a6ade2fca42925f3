import { setImmediate } from "node:timers/promises"
import { Join, Workflow } from "sluice"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { expect, it } from "vitest"
import { z } from "zod"

class Loan extends Workflow.define("Loan")
  .signal("Return")
  .state("Lend", z.null(), ["Wait"])
  .state("Wait", z.null(), ["Bill"])
  .state("Bill", z.null(), ["Undone"])
  .exit("Undone", z.null(), { rollback: true })
  .start("Lend") {}

const day = 86_400_000

it("under `Testing.run`, `Workflow.now` gives every handler the virtual time of its own run, even after an `await`", async () => {
  const daysSeen = async (days: number) => {
    const seen: Array<number> = []
    const note = async (context: Parameters<typeof Workflow.now>[0]) => {
      await setImmediate()
      seen.push(+Workflow.now(context) / day)
    }
    const loan = Loan.implement({
      Lend: Loan.task("Lend", async (context) => {
        await note(context)
        return context.to.Wait.after(day, null)
      }).undo(note),
      Wait: Loan.wait("Wait", { Return: ({ to }) => to.Bill(null) }).after(
        (context) => new Date(+Workflow.now(context) + days * day),
        async ({ to, ...context }) => {
          await note(context)
          return to.Bill(null)
        }
      ),
      Bill: Loan.forEach(
        "Bill",
        () => [1, 2, 3],
        ({ store }) => note({ store }),
        { concurrency: 1 }
      ).join(Join.all, async (context) => {
        await note(context)
        return context.to.Undone(null)
      })
    })
    await toPromise(Testing.run(loan, null))
    return seen
  }
  expect(await Promise.all([daysSeen(2), daysSeen(6)])).toEqual([
    [0, 3, 3, 3, 3, 3, 3],
    [0, 7, 7, 7, 7, 7, 7]
  ])
})

it("`Workflow.now` falls back to the system clock if it is given a mock of a handler's context", () => {
  const before = Date.now()
  expect(+Workflow.now({ store: {} })).toBeGreaterThanOrEqual(before)
})
