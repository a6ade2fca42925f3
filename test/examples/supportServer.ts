/**
 * Runs the server of the support-agent example. If the `isSlow` argument is given and a message contains "slowly", the
 * mock model stalls after the first five words of its answer.
 */
import { setTimeout } from "node:timers/promises"
import { serve } from "@hono/node-server"
import { openApp } from "../../examples/support-agent/app.ts"
import { advice, mockBank, mockModel } from "../../examples/support-agent/mocks.ts"
import type { Model } from "../../examples/support-agent/model.ts"

const [port, filename, isSlow] = process.argv.slice(2)

const model: Model = async (lines, onToken, signal) => {
  if (!isSlow || !lines.at(-1)!.content.includes("slowly")) return mockModel(2)(lines, onToken, signal)
  for (const word of advice.split(/(?= )/, 5)) onToken(word)
  return setTimeout(600_000, { text: "" }, { signal })
}

const { app } = await openApp(filename!, model, mockBank)
serve({ fetch: app.fetch, hostname: "127.0.0.1", port: Number(port) }, () => process.send!("listening"))
