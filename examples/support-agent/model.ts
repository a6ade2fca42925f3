/** What the agent needs of a language model. */
import * as z from "zod"

export const Line = z.object({ role: z.enum(["user", "assistant"]), content: z.string() })
export type Line = z.infer<typeof Line>

/** The input of the tool `refund`. */
export const Claim = z.object({ order: z.string(), cents: z.int().positive() })
export type Claim = z.infer<typeof Claim>

/** A chunk of an answer that has text. Many providers also send chunks without text, such as the last one. */
export const Token = z.string().min(1)

/** A whole answer. It has a `refund` if the model has called that tool, and may then have no text. */
export const Reply = z.object({ text: z.string().nullish(), refund: Claim.nullish() })

/** Answers a conversation, and passes the text of each chunk to `onToken`. */
export type Model = (
  lines: Array<Line>,
  onToken: (token: string | null | undefined) => void,
  abortSignal: AbortSignal
) => Promise<z.infer<typeof Reply>>
