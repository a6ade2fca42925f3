/**
 * The chat workflow. Each conversation is one long-lived run, which alternates between waiting for a message and
 * answering it.
 */
import { type Rejected, Workflow } from "sluice"
import * as z from "zod"
import { Claim, Line, type Model, Reply, Token } from "./model.ts"

export class Chat extends Workflow.durable("Chat", { timeout: Number.POSITIVE_INFINITY })
  // The history lives in the store, where each turn saves only its new lines. As a payload, it would be saved in full
  // at every step.
  .store({ lines: z.array(Line) }, { lines: [] })
  .event("Token", z.string(), { keep: "all" })
  .event("Line", Line, { keep: "all" })
  .signal("Message", z.string().min(1).max(10_000))
  .signal("Notice", z.string())
  .signal("Stop")
  .state("Idle", z.void(), ["Answer", "Idle", "Closed"])
  .state("Answer", z.void(), ["Answer", "Claim", "Idle"])
  .state("Claim", Claim, ["Idle"])
  .exit("Closed")
  .start("Idle") {}

/** Starts a refund run with this id. It does nothing if that run already exists, so it is safe to retry. */
export type StartRefund = (claim: Claim & { readonly chat: string }, id: string) => Promise<unknown>

type Context = Pick<Workflow.Context<typeof Chat, "Idle">, "emit" | "store">

/** Saves a line in the conversation's history, and streams it to any open chat pages. */
const add = async ({ emit, store }: Context, role: Line["role"], content: string): Promise<void> => {
  await store.append("lines", { role, content })
  emit.Line({ role, content })
}

export const makeChat = (model: Model, startRefund: StartRefund): Workflow.Workflow<typeof Chat, Rejected, never> =>
  Chat.implement({
    Idle: Chat.wait("Idle", {
      Message: async ({ signal, to, ...context }) => {
        await add(context, "user", signal)
        return to.Answer()
      },
      // A notice that arrives during an answer is queued, and handled here afterwards.
      Notice: async ({ signal, to, ...context }) => {
        await add(context, "assistant", signal)
        return to.Idle()
      },
      // Discard `Stop` if it arrives after the answer has ended. If it stayed queued, it would stop the next answer.
      Stop: ({ stay }) => stay()
    }).after("30 days", ({ to }) => to.Closed()),

    Answer: Chat.task("Answer", async ({ abortSignal, emit, store, to }) => {
      // A value that does not match its schema is a defect, which would block the conversation. So we check everything the model sends.
      const onToken = (chunk: unknown): void => {
        const { data: token } = Token.safeParse(chunk)
        if (token !== undefined) emit.Token(token)
      }
      const { refund, text } = Reply.parse(await model(await store.get("lines"), onToken, abortSignal))
      if (text) await add({ emit, store }, "assistant", text)
      return refund ? to.Claim(refund) : to.Idle()
    })
      .timeout("2 minutes")
      .retry({ times: 4, delay: "1 second" })
      .catch(async ({ to, ...context }) => {
        await add(context, "assistant", "I cannot answer right now. Please try again later.")
        return to.Idle()
      })
      // Either signal interrupts the model in the middle of its answer.
      .on({
        Stop: ({ to }) => to.Idle(),
        Message: async ({ signal, to, ...context }) => {
          await add(context, "user", signal)
          return to.Answer()
        }
      }),

    // The refund is a separate run, so the conversation can continue while it waits for approval.
    Claim: Chat.task("Claim", async ({ payload, run, to }) => {
      await startRefund({ ...payload, chat: run.id }, run.idempotencyKey)
      return to.Idle()
    }).retry({ times: 10, delay: "1 second" })
  })
