/** The script of a page that shows a form and keeps its run in `localStorage`, bundled by `browserStorage.system.test.ts`. */
import { Effect, Layer, Stream } from "effect"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { Form, formWith } from "./form.ts"

/** Globals of the page, for the test. */
interface Tab {
  readonly localStorage: MemoryJournal.TextStorage
  rename: (name: string) => Promise<void>
  shown: string
}

const tab = globalThis as unknown as Tab
const forms = Durable.layer(formWith([])).pipe(Layer.provide(MemoryJournal.inStorage(tab.localStorage, "form")))

const program = Effect.gen(function* () {
  const run = yield* Form.fork({ name: "" }, { id: "form" })
  tab.rename = (name) => Effect.runPromise(run.signal("Name", name))
  yield* Stream.runForEach(run.changes, ({ payload, state, status }) =>
    Effect.sync(() => {
      tab.shown = JSON.stringify([status, state, payload])
    })
  )
})

Effect.runFork(Effect.scoped(Effect.provide(program, forms)))
