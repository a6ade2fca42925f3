/** A fake language model and a fake bank, so that the example runs without API keys. */
import { setTimeout } from "node:timers/promises"
import type { Model } from "./model.ts"
import type { Pay } from "./refund.ts"

export const advice =
  "Thank you for your message. We ship each order within two days, and you can return it for thirty. " +
  "If something has arrived broken, you need not send it back: write “Please refund order 17”, and I will ask a colleague to approve that."

/** Streams a canned answer, one word every `pause` milliseconds. */
export const mockModel =
  (pause: number): Model =>
  async (lines, onToken, signal) => {
    const order = /refund\D*(\d+)/i.exec(lines.at(-1)?.content ?? "")?.[1]
    const text =
      order === undefined ? advice : `I am sorry about order ${order}. A colleague has to approve the refund.`
    for (const word of text.split(/(?= )/)) onToken(await setTimeout(pause, word, { signal }))
    return order === undefined ? { text } : { text, refund: { order, cents: 4900 } }
  }

export const mockBank: Pay = async ({ cents, order }, key) =>
  console.log(`The bank refunds ${cents} cents for order ${order}, under the key ${key}`)
