/**
 * An in-memory child workflow fails and so does its compensation, while its parent could continue without the child.
 */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { expect, it } from "vitest"
import { done, Job, runLogged } from "../../../support/job.ts"

class Hotel extends Workflow.define("Hotel")
  .failure(Schema.Unknown)
  .state("Pay", Schema.String, ["Book"])
  .state("Book", Schema.String, ["Booked"])
  .exit("Booked")
  .start("Pay") {}

const hotel = (refunds: Array<string> = []) =>
  Workflow.layer(
    Hotel.implement({
      Pay: Hotel.task("Pay", ({ payload, to }) => to.Book(payload)).undo(
        ({ result }) =>
          result &&
          (result.payload === "stuck" ? Effect.fail("down") : Effect.sync(() => refunds.push(result.payload))),
        { retry: { times: 0 } }
      ),
      Book: ({ payload, to }) => (payload === "free" ? Effect.succeed(to.Booked()) : Effect.fail("full"))
    })
  )

const asking = (first: string) =>
  Job.forEach(
    "Work",
    () => [first, "free"],
    Workflow.call(Hotel, ({ item }) => item),
    { concurrency: 1 }
  )

it("a parent fails if a child's compensation fails, even when another branch could win the `Join.any` race", async () => {
  const refunds: Array<string> = []
  const race = (first: string) =>
    runLogged(Effect.provide(Job.implement({ Work: asking(first).join(Join.any, done) }).run(0), hotel(refunds)))
  expect(await race("full")).toMatchObject({ result: { item: "free" }, warnings: [] })
  await expect(race("stuck")).rejects.toMatchObject({
    _tag: "CompensationFailed",
    workflow: "Job",
    failures: [{ workflow: "Hotel", payload: "stuck" }]
  })
  expect(refunds).toEqual(["full", "free"])
})

it("a child's failed compensation is logged as a warning if the parent handles the error", async () => {
  const warnings = ["Compensations of a child workflow failed"]
  const error = { _tag: "CompensationFailed" }
  const settled = Job.implement({ Work: asking("stuck").join(Join.allSettled, done) })
  const caught = Job.implement({
    Work: asking("stuck")
      .join(Join.all, done)
      .catch(({ error, to }) => to.Done(error))
  })
  expect(await runLogged(Effect.provide(settled.run(0), hotel()))).toMatchObject({
    result: { failures: [{ error }] },
    warnings
  })
  expect(await runLogged(Effect.provide(caught.run(0), hotel()))).toMatchObject({ result: error, warnings })
})
