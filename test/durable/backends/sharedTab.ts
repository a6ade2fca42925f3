/**
 * The script of a page that shares its storage with other tabs, bundled by `browserTabs.system.test.ts`. The URL's query
 * string selects the storage.
 */
import { Effect, Latch, Layer, Logger, ManagedRuntime } from "effect"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { Counter, counter, Job, jobWith } from "./counter.ts"

const finished = Latch.makeUnsafe()
const begun: Array<string> = []
const logged: Array<string> = []
const job = jobWith((id) =>
  Effect.andThen(
    Effect.sync(() => begun.push(id)),
    finished.await
  )
)
const wrapper: MemoryJournal.TextStorage = {
  getItem: (key) => localStorage.getItem(key),
  setItem: (key, text) => localStorage.setItem(key, text)
}
const local = location.search.includes("wrapped") ? wrapper : localStorage
const storage = location.search.includes("session") ? sessionStorage : local
const runtime = ManagedRuntime.make(
  Layer.mergeAll(Durable.layer(counter), Durable.layer(job)).pipe(
    Layer.provide(MemoryJournal.inStorage(storage, "runs")),
    Layer.provide(Logger.layer([Logger.make(({ message }) => logged.push(String(message)))]))
  )
)

const tab = {
  /** Jobs whose step has begun in this page. */
  begun,
  logged,
  isRestored: false,
  finish: () => finished.openUnsafe(),
  start: (id: string) => runtime.runPromise(Effect.asVoid(Durable.start(Job, undefined, { id }))),
  status: (id: string) => runtime.runPromise(Effect.map(Durable.get(Job, id), ({ status }) => status)),
  count: (ballast = 0) =>
    runtime.runPromise(Effect.asVoid(Durable.start(Counter, { total: 0, ballast: "x".repeat(ballast) }, { id: "c" }))),
  add: async (times: number) => {
    for (let n = 0; n < times; n++) {
      await runtime.runPromise(Counter.signal("c", "Add", 1))
      await new Promise((resolve) => setTimeout(resolve))
    }
  },
  total: () =>
    runtime.runPromise(Effect.map(Durable.get(Counter, "c"), (run) => run.state === "Count" && run.payload.total)),
  cancel: () => runtime.runPromise(Durable.cancel(Counter, "c")),
  counterStatus: () => runtime.runPromise(Effect.map(Durable.get(Counter, "c"), ({ status }) => status))
}

addEventListener("pageshow", ({ persisted }) => {
  tab.isRestored = persisted
})
runtime.runPromise(Effect.void).then(
  () => Object.assign(globalThis, { tab }),
  (error) => Object.assign(globalThis, { refusal: String(error) })
)
