/** One run for each conversation. */
import { type Rejected, Workflow } from "sluice"
import * as z from "zod"
import { Claim, Line, type Model, Reply, Token } from "./model.ts"

export class Chat extends Workflow.durable("Chat", { timeout: Number.POSITIVE_INFINITY })
  // Each turn stores only its new lines. A payload would be stored whole.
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

/** Starts the refund with this id, unless it has been started. */
export type StartRefund = (claim: Claim & { readonly chat: string }, id: string) => Promise<unknown>

type Context = Pick<Workflow.Context<typeof Chat, "Idle">, "emit" | "store">

/** Adds a line to the conversation, and sends it to the open pages. */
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
      // A notice that comes during an answer is kept until now.
      Notice: async ({ signal, to, ...context }) => {
        await add(context, "assistant", signal)
        return to.Idle()
      },
      // This one has come too late. If it were kept, it would stop the next answer.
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
      // Both interrupt the model.
      .on({
        Stop: ({ to }) => to.Idle(),
        Message: async ({ signal, to, ...context }) => {
          await add(context, "user", signal)
          return to.Answer()
        }
      }),

    // The refund is a run of its own, so the conversation continues while it waits.
    Claim: Chat.task("Claim", async ({ payload, run, to }) => {
      await startRefund({ ...payload, chat: run.id }, run.idempotencyKey)
      return to.Idle()
    }).retry({ times: 10, delay: "1 second" })
  })
