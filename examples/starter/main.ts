import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { order } from "./order.ts"

const orders = await open(order, { journal: SqliteJournal.layer({ filename: "orders.db" }) })

await orders.start("lamp", { id: "o-1" }) // one id, one run
await orders.wait("o-1", { until: "Approve" })
console.log("Order o-1 is reserved")
console.log(await orders.wait("o-1"))
await orders.close()
