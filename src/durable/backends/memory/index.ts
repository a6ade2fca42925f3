/**
 * Journals in memory. One is for development and tests, and its runs end with the process. The other one is for browsers, and a storage
 * keeps its runs.
 */
import { Effect, Layer } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { Journal } from "../../journal/Journal.ts"
import { openStored } from "./browserStorage.ts"
import { Memory, make } from "./MemoryJournal.ts"
import type { TextStorage } from "./TextStorage.ts"

export type { TextStorage } from "./TextStorage.ts"

/**
 * Journal in memory. It is empty each time that the Layer is built.
 *
 * ```ts
 * import { Layer, Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Durable from "sluice/durable"
 * import * as MemoryJournal from "sluice/durable/memory"
 *
 * class Greeting extends Workflow.define("Greeting")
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
    const memory = new Memory()
    return Effect.as(
      Effect.addFinalizer(() => memory.ends.close),
      make(memory)
    )
  })
)

/**
 * Journal for a browser. It stores its runs as one item of `localStorage` or `sessionStorage`. After a reload, the runs continue with the
 * same state, payload, store, deadlines and compensations. A state in progress is restarted, as after a crash.
 *
 * Each change writes the whole item. The journal is therefore for few runs. All tabs share the runs in `localStorage`: one tab executes
 * them, and each tab can start, signal and read them. Each tab has its own `sessionStorage`.
 *
 * Fails with `JournalUnavailable` if the item cannot be read as runs, and leaves the item unchanged. If the storage is full, runs wait
 * until `keep` or a cancellation makes room. A call that starts a run or sends a signal then fails with the same error.
 *
 * ```ts
 * import { Layer, Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Durable from "sluice/durable"
 * import * as MemoryJournal from "sluice/durable/memory"
 *
 * class Form extends Workflow.define("Form")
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
 * // After a reload, this is the same run, where it was.
 * const again = Form.fork({ name: "" }, { id: "form" })
 * ```
 */
export const inStorage = (storage: TextStorage, name: string): Layer.Layer<Journal, JournalUnavailable> =>
  Layer.effect(Journal, openStored(storage, name))
