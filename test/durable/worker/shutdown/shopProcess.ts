/**
 * A worker process for `sigterm.system.test.ts`, with a parent, its child and an unrelated workflow. It prints each step
 * as it begins. With `hold`, steps last until the process receives SIGTERM.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Latch, Layer, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"

const [filename, mode] = process.argv.slice(2)
const terminated = Latch.makeUnsafe(mode !== "hold")
process.once("SIGTERM", () => setImmediate(() => terminated.openUnsafe()))

class Parcel extends Workflow.durable("Parcel", { timeout: "1 day" })
  .state("Book", Schema.String, ["Label"])
  .state("Label", Schema.String, ["Done"])
  .exit("Done")
  .start("Book") {}

class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ship") {}

class Mail extends Workflow.durable("Mail", { timeout: "1 day" })
  .state("Write", Schema.Void, ["Send"])
  .state("Send", Schema.Void, ["Done"])
  .exit("Done")
  .start("Write") {}

const step = (name: string) => Effect.andThen(Console.log(name), terminated.await)

const parcel = Parcel.implement({
  Book: ({ payload, to }) => Effect.as(step(`book ${payload}`), to.Label(payload)),
  Label: ({ payload, to }) => Effect.as(step(`label ${payload}`), to.Done())
})

const batch = Batch.implement({
  Ship: Batch.forEach(
    "Ship",
    () => ["a", "b"],
    Workflow.call(Parcel, ({ item }) => item),
    { name: ({ item }) => item }
  ).join(Join.all, ({ to }) => to.Done())
})

const mail = Mail.implement({
  Write: ({ to }) => Effect.as(step("write"), to.Send()),
  Send: ({ to }) => Effect.as(step("send"), to.Done())
})

// With this timeout, a parent that waited for its stopped children would keep the process from ending.
const workers = Durable.group().add(batch).add(mail).add(parcel).layer({ shutdownTimeout: "1 hour" })

const running = [Batch.run(undefined, { id: "batch" }), Mail.run(undefined, { id: "mail" })] as const

Effect.all(running, { concurrency: 2 }).pipe(
  Effect.provide(Layer.provide(workers, [SqliteJournal.layer({ filename: filename! }), Logger.layer([])])),
  NodeRuntime.runMain
)
