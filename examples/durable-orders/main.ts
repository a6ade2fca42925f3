/**
 * A demonstration: the process of a shop is killed while it charges for an order, and then started again. This process has no handlers of
 * the orders. It places, approves and lists them through the file in which the shop stores its runs.
 */
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, FileSystem, Layer, Schedule } from "effect"
import { ChildProcess } from "effect/process"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { Order } from "./order.ts"
import * as Town from "./town.ts"

/** Waits until an order has been charged and waits for a decision. */
const isWaiting = (id: string) =>
  Effect.repeat(Durable.get(Order, id), {
    until: ({ status }) => status === "waiting",
    schedule: Schedule.spaced("20 millis")
  })

/** Prints the state of every order, the oldest first. */
const report = Effect.gen(function* () {
  for (const { id, state, status } of (yield* Durable.list(Order)).toReversed())
    yield* Console.log(`  ${id}: ${state}, ${status}`)
})

const demonstration = (filename: string) =>
  Effect.gen(function* () {
    const town = yield* Town.open("o-3")
    const shop = ChildProcess.make(
      process.execPath,
      [...process.execArgv, fileURLToPath(new URL("shop.ts", import.meta.url)), filename, town.url],
      { stdout: "inherit", stderr: "inherit" }
    )

    yield* Console.log("The shop opens")
    const first = yield* shop
    yield* Durable.start(Order, { item: "a lamp", price: "40 euros" }, { id: "o-1" })
    yield* isWaiting("o-1")
    yield* Durable.start(Order, { item: "a piano", price: "9000 euros" }, { id: "o-2" })
    yield* isWaiting("o-2")
    yield* Durable.start(Order, { item: "a desk", price: "120 euros" }, { id: "o-3" })
    yield* town.isDone
    yield* first.kill({ killSignal: "SIGKILL" })
    yield* Console.log("The shop is killed before it hears of that")
    yield* report

    yield* Console.log("The shop opens again")
    yield* shop
    yield* isWaiting("o-3")
    yield* Console.log("Ada approves the lamp and the desk, and refuses the piano")
    yield* Order.signal("o-1", "Approval", { by: "Ada" })
    yield* Durable.wait(Order, "o-1")
    yield* Order.signal("o-2", "Refusal", { by: "Ada" })
    yield* Durable.wait(Order, "o-2")
    yield* Order.signal("o-3", "Approval", { by: "Ada" })
    yield* Durable.wait(Order, "o-3")
    yield* Console.log("What became of the orders")
    yield* report
  }).pipe(Effect.provide(Layer.provide(Durable.client(Order), SqliteJournal.layer({ filename }))))

const program = Effect.gen(function* () {
  const folder = yield* FileSystem.FileSystem.use((_) => _.makeTempDirectoryScoped())
  yield* demonstration(join(folder, "orders.db"))
}).pipe(Effect.scoped, Effect.provide(NodeServices.layer))

NodeRuntime.runMain(program)
