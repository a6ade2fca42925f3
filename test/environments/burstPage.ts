/** The script of a page that sends a form's signals without waiting, bundled by `bursts.system.test.ts`. */
import { Effect, Layer, Schema } from "effect"
import { Rejected } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { declare, inMemoryLayer } from "../support/bothWays.ts"

const defineForm = (isDurable: boolean) =>
  declare("Form", isDurable)
    .signals({ Open: {}, Submit: { early: "drop", reply: Schema.String } })
    .state("Closed", Schema.Void, ["Loading"])
    .state("Loading", Schema.Void, ["Editing"])
    .state("Editing", Schema.Void, ["Done"])
    .exit("Done")
    .failure(Rejected)
    .start("Closed")

type Form = ReturnType<typeof defineForm>

const formWith = (Form: Form, load: () => Promise<unknown>) =>
  Form.implement({
    Closed: Form.wait("Closed", { Open: async ({ to }) => to.Loading() }),
    Loading: ({ to }) => load().then(() => to.Editing()),
    Editing: Form.wait("Editing", { Submit: ({ to }) => to.Done().reply("saved") })
  })

const submit = Effect.fnUntraced(function* (Form: Form, opens: boolean) {
  const run = yield* Form.fork()
  if (opens) yield* run.signal("Open")
  return yield* Effect.catch(run.signal("Submit"), ({ _tag }) => Effect.succeed(_tag))
}, Effect.scoped)

// The page has this global.
const { localStorage } = globalThis as unknown as { readonly localStorage: MemoryJournal.TextStorage }

/** Submits a closed form, one that loads immediately, and one that never finishes loading. */
const submitAll = (isDurable: boolean): Promise<ReadonlyArray<string>> => {
  const submitForm = (opens: boolean, load: () => Promise<unknown>, name: string) => {
    const Form = defineForm(isDurable)
    const form = formWith(Form, load)
    const stored = () =>
      Layer.provide(Durable.layer(form, { shutdownTimeout: 0 }), MemoryJournal.inStorage(localStorage, name))
    return Effect.provide(submit(Form, opens), isDurable ? stored() : inMemoryLayer(form))
  }
  const [ready, never] = [async () => {}, () => new Promise(() => {})]
  return Effect.runPromise(
    Effect.all([submitForm(false, ready, "a"), submitForm(true, ready, "b"), submitForm(true, never, "c")])
  )
}

Object.assign(globalThis, { submitAll })
