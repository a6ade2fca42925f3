/** A workflow with every kind of handler, each of which records that it has been called. */
import { Effect, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"

export const calls: Array<string> = []

const record = <A>(handler: string, result: A): A => {
  calls.push(handler)
  return result
}

export class Label extends Workflow.durable("Label", { timeout: "1 day" })
  .state("Print", Schema.Void, ["Printed"])
  .exit("Printed")
  .start("Print") {}

export const label = Label.implement({ Print: ({ to }) => record("child", to.Printed()) })

const Plan = Schema.Literals(["ship", "wait", "expire", "break"])

export class Shipment extends Workflow.durable("Shipment", { timeout: "1 day" })
  .signal("Go")
  .state("Book", Plan, ["Pay"])
  .state("Pay", Schema.Void, ["Quote"])
  .state("Quote", Schema.Void, ["Pack"])
  .state("Pack", Schema.Void, ["Print"])
  .state("Print", Schema.Void, ["Track"])
  .state("Track", Schema.Void, ["Insure"])
  .state("Insure", Schema.Void, ["Hold"])
  .state("Hold", Schema.Void, ["Send", "Expired"])
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent")
  .exit("Expired", Schema.Void, { rollback: true })
  .start("Book") {}

export const shipment = Shipment.implement({
  // biome-ignore lint/correctness/useYield: A generator can have side effects without yielding an Effect.
  *Book({ to }) {
    return record("generator", to.Pay())
  },
  Pay: Shipment.task("Pay", async ({ to }) => record("async", to.Quote())).undo(() => record("undo", undefined)),
  Quote: Shipment.split("Quote", { post: () => record("branch", Effect.succeed(5)) })
    .journal({ post: Schema.Int })
    .join(Join.all, ({ to }) => record("join", to.Pack())),
  Pack: Shipment.forEach(
    "Pack",
    () => record("items", [1]),
    ({ item }) => record("item", item)
  )
    .journal(Schema.Int)
    .join(Join.all, ({ to }) => to.Print()),
  Print: Shipment.task(
    "Print",
    Workflow.call(Label, () => record("child's input", undefined), {
      Printed: ({ to }) => record("child's exit", to.Track())
    })
  ),
  Track: Shipment.poll("Track", ({ to }) => record("poll", to.Insure()), { schedule: Schedule.spaced("1 second") }),
  Insure: Shipment.task("Insure", () => Effect.fail("no cover"))
    .guard((work) => record("guard", work))
    .catch(({ to }) => record("catch", to.Hold())),
  Hold: Shipment.wait("Hold", { Go: ({ to }) => record("signal", to.Send()) }).after(
    ({ input }) => record("time", input === "expire" ? 1 : "1 hour"),
    ({ to }) => record("timer", to.Expired())
  ),
  Send: ({ input, to }) => {
    record("function", undefined)
    if (input === "break") throw new Error("The carrier is down")
    return to.Sent()
  }
})
