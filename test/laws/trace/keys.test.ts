/** States rules about the keys of some executions in trace.tsv, so that regenerating that file cannot hide a change. */
import { expect, it } from "vitest"
import { record } from "./trace.ts"

/** Plays an execution, and returns the key of each request with the given description, such as "charge order". */
const keysOf = async (request: string, name: string, moment = ""): Promise<Array<string>> =>
  (await record({ name, moment })).keys
    .split("\n")
    .flatMap((line) => (line.startsWith(`${request} `) ? line.slice(request.length + 1) : []))

it("a signal handler's refund keeps its key if a failover makes the run repeat the handler and the refund", async () => {
  const name = "memory / .on / nothing / failover / rollback"
  const keys = await keysOf("refund order/#0/signal/3", name, "after write 1 since refund (2)")
  expect(keys).toEqual([keys[0], keys[0]])
})
