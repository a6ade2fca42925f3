import { join } from "node:path"
import { startWorkerd } from "../../support/workerd.ts"
import type { Method } from "./object.ts"

/** Starts the Worker `object.ts` in workerd. */
export const startObject = async () => {
  const workerd = await startWorkerd({ entry: join(import.meta.dirname, "object.ts"), objects: { RUNS: "Runs" } })
  return {
    call: async (method: Method, given?: string) => {
      const response = await workerd.fetch("/", { method: "POST", body: JSON.stringify([method, given]) })
      if (!response.ok) throw new Error(await response.text(), { cause: workerd.logs().slice(-4000) })
      return JSON.parse(await response.text())
    },
    [Symbol.asyncDispose]: workerd.stop
  }
}
