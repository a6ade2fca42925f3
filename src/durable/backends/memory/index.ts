/**
 * Journals that need no database. `layer` is for development and tests, and loses its runs when the process exits.
 * `inStorage` is for browsers, and saves its runs in `localStorage` or `sessionStorage`.
 */
import { Effect, Layer } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { Journal } from "../../journal/Journal.ts"
import { openBrowserStorage } from "./browserStorage.ts"
import { MemoryDatabase, make } from "./MemoryJournal.ts"
import type { TextStorage } from "./TextStorage.ts"

export type { TextStorage } from "./TextStorage.ts"

/**
 * A journal that keeps its runs in memory. It starts empty each time the Layer is built.
 *
 * ```ts
 * import { Layer, Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Durable from "sluice/durable"
 * import * as MemoryJournal from "sluice/durable/memory"
 *
 * class Greeting extends Workflow.durable("Greeting", { timeout: "1 day" })
 *   .state("Greet", Schema.String, ["Greeted"])
 *   .exit("Greeted", Schema.String)
 *   .start("Greet") {}
 *
 * const greeting = Greeting.implement({ Greet: ({ payload, to }) => to.Greeted(`Hello ${payload}`) })
 * const live = Durable.layer(greeting).pipe(Layer.provide(MemoryJournal.layer))
 * ```
 */
export const layer: Layer.Layer<Journal> = Layer.effect(
  Journal,
  Effect.suspend(() => {
    const memory = new MemoryDatabase()
    return Effect.as(
      Effect.addFinalizer(() => memory.endWaiters.close),
      make(memory)
    )
  })
)

/**
 * A journal for browsers, which saves its runs as one item in `localStorage` or `sessionStorage`. After a reload, each
 * run continues with the same state, payload, store, deadlines and compensations. A state that was in progress
 * restarts, as it would after a crash.
 *
 * Every change rewrites the whole item, so use this journal for only a few runs. Runs in `localStorage` are shared by
 * all tabs: one tab executes them, and any tab can start, signal and read them. With `sessionStorage`, each tab has its
 * own runs.
 *
 * Fails with `JournalUnavailable`, and leaves the item unchanged, if the item does not contain valid runs, or if a page
 * uses `localStorage` without HTTPS or `localhost`. If the storage is full, runs wait until a run is cancelled or an
 * ended run expires (see the `keep` option). Meanwhile, starting a run or sending a signal fails with
 * `JournalUnavailable`.
 *
 * ```ts
 * import { Layer, Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Durable from "sluice/durable"
 * import * as MemoryJournal from "sluice/durable/memory"
 *
 * class Form extends Workflow.durable("Form", { timeout: "1 day" })
 *   .signal("Name", Schema.String)
 *   .signal("Send")
 *   .state("Edit", Schema.Struct({ name: Schema.String }), ["Edit", "Sent"])
 *   .exit("Sent", Schema.Struct({ name: Schema.String }))
 *   .start("Edit") {}
 *
 * const form = Form.implement({
 *   Edit: Form.wait("Edit", {
 *     Name: ({ signal, to }) => to.Edit({ name: signal }),
 *     Send: ({ payload, to }) => to.Sent(payload)
 *   })
 * })
 *
 * declare const localStorage: MemoryJournal.TextStorage
 * const forms = Durable.layer(form).pipe(Layer.provide(MemoryJournal.inStorage(localStorage, "form")))
 * // After a reload, this returns the same run, which continues where it left off.
 * const again = Form.fork({ name: "" }, { id: "form" })
 * ```
 */
export const inStorage = (storage: TextStorage, name: string): Layer.Layer<Journal, JournalUnavailable> =>
  Layer.effect(Journal, openBrowserStorage(storage, name))
