/**
 * Shows that orders survive a crash: the shop's process is killed during a charge, and then restarted. This process is
 * only a client, with no handlers. It places, approves and lists orders through the SQLite file in which the shop
 * stores its runs.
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

/** Polls until an order has been charged and is waiting for approval. */
const untilWaiting = (id: string) =>
  Effect.repeat(Durable.get(Order, id), {
    until: ({ status }) => status === "waiting",
    schedule: Schedule.spaced("20 millis")
  })

const printOrders = Effect.gen(function* () {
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
    yield* untilWaiting("o-1")
    yield* Durable.start(Order, { item: "a piano", price: "9000 euros" }, { id: "o-2" })
    yield* untilWaiting("o-2")
    yield* Durable.start(Order, { item: "a desk", price: "120 euros" }, { id: "o-3" })
    yield* town.isDone
    yield* first.kill({ killSignal: "SIGKILL" })
    yield* Console.log("The shop is killed before it hears of that")
    yield* printOrders

    yield* Console.log("The shop opens again")
    yield* shop
    yield* untilWaiting("o-3")
    yield* Console.log("Ada approves the lamp and the desk, and refuses the piano")
    yield* Order.signal("o-1", "Approval", { by: "Ada" })
    yield* Durable.wait(Order, "o-1")
    yield* Order.signal("o-2", "Refusal", { by: "Ada" })
    yield* Durable.wait(Order, "o-2")
    yield* Order.signal("o-3", "Approval", { by: "Ada" })
    yield* Durable.wait(Order, "o-3")
    yield* Console.log("What became of the orders")
    yield* printOrders
  }).pipe(Effect.provide(Layer.provide(Durable.client(Order), SqliteJournal.layer({ filename }))))

const program = Effect.gen(function* () {
  const folder = yield* FileSystem.FileSystem.use((_) => _.makeTempDirectoryScoped())
  yield* demonstration(join(folder, "orders.db"))
}).pipe(Effect.scoped, Effect.provide(NodeServices.layer))

NodeRuntime.runMain(program)
