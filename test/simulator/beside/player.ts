/** The process of an `OtherBuild`: answers each life with its outcome, until its parent disconnects. */
import { on } from "node:events"
import { play } from "../play.ts"
import { withStorages } from "../world/storages.ts"

await withStorages(async (storages) => {
  for await (const [life] of on(process, "message", { close: ["disconnect"] })) {
    const outcome = await play(life, storages)
    if (process.connected) process.send!(outcome)
  }
})
