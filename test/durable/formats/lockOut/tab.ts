/** The script of a page with a worker in `localStorage`, or only a client if its URL says so. */
import { Layer, ManagedRuntime } from "effect"
import * as MemoryJournal from "sluice/durable/memory"
import { client, execute, worker } from "./job.ts"

const journal = MemoryJournal.inStorage(localStorage, "runs")
const runtime = ManagedRuntime.make(Layer.provide(location.search === "?client" ? client : worker, journal))

Object.assign(globalThis, { execute: (command: string) => runtime.runPromise(execute(command)).catch(String) })
