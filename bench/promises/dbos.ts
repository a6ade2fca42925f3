import { DBOS, DBOSClient } from "@dbos-inc/dbos-sdk"
import type { Connect, Start } from "./Engine.ts"

export const start: Start = async (url, step) => {
  DBOS.setConfig({
    name: "bench",
    systemDatabaseUrl: url,
    applicationVersion: "1",
    logLevel: "error",
    enableOTLP: false
  })
  const stored = (count: number) => DBOS.runStep(() => step(count), { name: "step" })
  const five = DBOS.registerWorkflow(
    async (first: number) => {
      let count = first
      for (let n = 0; n < 5; n++) count = (await stored(count)).count
      return count
    },
    { name: "five" }
  )
  const waiter = DBOS.registerWorkflow(async () => stored((await DBOS.recv<number>("Go", 3600))!), { name: "waiter" })
  await DBOS.launch()
  return {
    five: async (id) => (await DBOS.startWorkflow(five, { workflowID: id })(0)).getResult(),
    waiters: async () => ({
      park: async (id) => {
        const run = await DBOS.startWorkflow(waiter, { workflowID: id })()
        return { signal: () => DBOS.send(id, 0, "Go"), wait: () => run.getResult() }
      }
    }),
    close: () => DBOS.shutdown()
  }
}

export const connect: Connect = async (url) => {
  const client = await DBOSClient.create({ systemDatabaseUrl: url })
  return (id) => client.send(id, 0, "Go")
}
