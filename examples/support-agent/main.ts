/** The server: `node main.ts [PORT] [FILE]`. */
import { serve } from "@hono/node-server"
import { openApp } from "./app.ts"
import { mockBank, mockModel } from "./mocks.ts"

const [port = "3000", filename = "support-agent.db"] = process.argv.slice(2)

const { app, close } = await openApp(filename, mockModel(150), mockBank)

serve({ fetch: app.fetch, hostname: "127.0.0.1", port: Number(port) }, ({ port }) =>
  console.log(`The chat is at http://127.0.0.1:${port}. To crash the server: kill -9 ${process.pid}`)
)

for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => close().then(() => process.exit()))
