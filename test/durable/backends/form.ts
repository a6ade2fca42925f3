/** A workflow for a multi-page form. Its first step stands for a reservation, which is released if the form expires. */
import { Effect, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"

export class Form extends Workflow.durable("Form", { timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Name", Schema.String)
  .signal("Send")
  .store({ changes: Schema.Int }, { changes: 0 })
  .state("Begin", Schema.Struct({ name: Schema.String }), ["Edit"])
  .state("Edit", Schema.Struct({ name: Schema.String }), ["Edit", "Sent", "Expired"])
  .exit("Sent", Schema.Struct({ name: Schema.String, changes: Schema.Int }))
  .exit("Expired", Schema.Void, { rollback: true })
  .start("Begin") {}

/** `released` collects the ids of the runs whose reservation was released. */
export const formWith = (released: Array<string>) =>
  Form.implement({
    Begin: Form.task("Begin", ({ payload, to }) => to.Edit(payload)).undo(({ run }) => void released.push(run.id)),
    Edit: Form.wait("Edit", {
      Name: ({ signal, store, to }) =>
        Effect.gen(function* () {
          yield* store.set("changes", (yield* store.get("changes")) + 1)
          return to.Edit({ name: signal })
        }),
      Send: ({ payload, store, to }) => Effect.map(store.get("changes"), (changes) => to.Sent({ ...payload, changes }))
    }).after("1 hour", ({ to }) => to.Expired(), { since: "first" })
  })
