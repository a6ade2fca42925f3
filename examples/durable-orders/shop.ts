/**
 * The process that executes the orders. Run it as `node shop.ts FILE URL`, with the SQLite file and the suppliers'
 * address. You can stop it at any time: when it restarts, it continues the unfinished orders in the file.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Layer, Logger } from "effect"
import { FetchHttpClient } from "effect/http"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { order } from "./order.ts"
import { Suppliers } from "./suppliers.ts"

const [filename = "orders.db", url = "http://localhost:8080"] = process.argv.slice(2)

const orders = Durable.layer(order).pipe(
  Layer.provide(SqliteJournal.layer({ filename })),
  Layer.provide(Suppliers.layer(url)),
  Layer.provide([FetchHttpClient.layer, Layer.succeed(Logger.LogToStderr, true)])
)

NodeRuntime.runMain(Layer.launch(orders))
