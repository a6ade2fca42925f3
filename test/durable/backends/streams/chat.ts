/** A chat workflow that streams its answer one letter at a time. */
import { Schema } from "effect"
import { Rejected, Workflow } from "sluice"

export class Chat extends Workflow.durable("Chat", { timeout: Infinity })
  .event("Token", Schema.String, { keep: "all" })
  .failure(Rejected)
  .state("Think", Schema.String, ["Done"])
  .exit("Done")
  .start("Think") {}

export const answer = "Grüße, \0 and 🙂 again"

/** An endless answer repeats itself until its process dies or loses the run. */
export const chatOf = (isEndless: boolean) =>
  Chat.implement({
    Think: async ({ abortSignal, emit, payload, to }) => {
      abortSignal.addEventListener("abort", () => console.log("aborted"))
      do {
        for (const letter of payload.split("")) {
          await emit.Token(letter)
          await new Promise((resolve) => setTimeout(resolve, 10))
        }
      } while (isEndless)
      return to.Done()
    }
  })
