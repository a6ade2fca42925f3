/** A worker in a file or a server, which executes the commands that its parent process sends. */
import { Layer, Logger, ManagedRuntime } from "effect"
import { journalAt } from "../place.ts"
import { execute, worker } from "./job.ts"

const runtime = ManagedRuntime.make(Layer.provide(worker, [journalAt(process.argv[2]!), Logger.layer([])]))

process.on("message", async (command) =>
  process.send!(await runtime.runPromise(execute(String(command))).catch(String))
)
