/**
 * The child process of an `OtherBuild`. It runs each scenario that it receives and replies with the outcome, until the
 * parent process disconnects.
 */
import { on } from "node:events"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"

await withStorages(async (storages) => {
  for await (const [life] of on(process, "message", { close: ["disconnect"] })) {
    const outcome = await simulate(life, storages)
    if (process.connected) process.send!(outcome)
  }
})
