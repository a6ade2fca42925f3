/**
 * Makes it harmless to submit a form twice, by a double click or a reload. The first request stores a receipt and
 * performs the action. Any other waits for that receipt's result, so the operator reads "40 runs changed" each time.
 */
import { Clock, Effect, Fiber } from "effect"
import { hash } from "../../core/base/hash.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { makeRunId, randomUuid } from "../../core/engine/names/runId.ts"
import type { Journal } from "../../durable/journal/Journal.ts"
import { type FormReceipt, formReceiptsNote } from "../../durable/records/formReceipts.ts"
import { type Html, html } from "./html.ts"
import { InvalidAction } from "./InvalidAction.ts"

/** Gives a form a unique id. A form with the same id and the same values counts as the same submission. */
export const drawFormId = (): Html => html`<input type="hidden" name="once" value="${makeRunId()}">`

export const identifySubmission = (form: URLSearchParams): string | undefined =>
  form.has("once") ? `${form.get("once")}/${hash(String(form))}` : undefined

const maxReceipts = 100

/** Keeps the note well below the size of a Durable Object's largest row. */
const maxNoteLength = 500_000

const pollMillis = 100

const maxWaitMillis = 60_000

/** The result of `action` must be JSON, without any of a run's data. An action that fails leaves no receipt. */
export const submitOnce = <A, E, R>(
  journal: Journal,
  form: URLSearchParams,
  action: Effect.Effect<A, E, R>
): Effect.Effect<A, E | InvalidAction | JournalUnavailable, R> => {
  if (!form.has("once")) return action
  const note = formReceiptsNote(journal)
  const [formHash, request] = [hash(String(form)), randomUuid()]
  const isOwn = (receipt: FormReceipt): boolean => receipt.form === formHash
  // The action's own outcome matters more to the operator than a receipt that could not be written.
  const replaceReceipt = (...replacement: ReadonlyArray<FormReceipt>) =>
    Effect.ignore(note.update((all) => keepNewest([...replacement, ...all.filter((receipt) => !isOwn(receipt))])))
  const submit = Effect.gen(function* () {
    while (true) {
      const receipts = yield* note.update((all, at) =>
        all.some(isOwn) ? all : keepNewest([{ form: formHash, request, at }, ...all])
      )
      const receipt = receipts.find(isOwn)!
      // The cast is safe because the same form, and so the same action, has stored this result.
      if (receipt.isDone) return receipt.result as A
      if (receipt.request === request)
        return yield* action.pipe(
          Effect.tap((result) => replaceReceipt({ ...receipt, isDone: true, result })),
          Effect.onError(() => replaceReceipt())
        )
      if ((yield* Clock.currentTimeMillis) - receipt.at > maxWaitMillis)
        return yield* new InvalidAction({
          status: 409,
          message:
            "This form's action is still in progress, or its server has stopped: look at the runs. The form had been sent before"
        })
      yield* Effect.sleep(pollMillis)
    }
  })
  // On the second click, the browser drops the first request. That must not interrupt the action halfway.
  return Effect.flatMap(Effect.forkDetach(submit), Fiber.join)
}

const keepNewest = (receipts: ReadonlyArray<FormReceipt>): ReadonlyArray<FormReceipt> => {
  let remainingLength = maxNoteLength
  return receipts.slice(0, maxReceipts).filter((receipt) => {
    const { length } = JSON.stringify(receipt)
    if (length > remainingLength) return false
    remainingLength -= length
    return true
  })
}
