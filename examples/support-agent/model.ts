/** The interface that the agent needs from a language model. */
import * as z from "zod"

export const Line = z.object({ role: z.enum(["user", "assistant"]), content: z.string() })
export type Line = z.infer<typeof Line>

/** The arguments with which the model calls the `refund` tool. */
export const Claim = z.object({ order: z.string(), cents: z.int().positive() })
export type Claim = z.infer<typeof Claim>

/**
 * A non-empty chunk of an answer. Many providers also send chunks without text, such as the last one, which we skip.
 */
export const Token = z.string().min(1)

/** The model's complete answer. If the model called the `refund` tool, `refund` is set and `text` may be missing. */
export const Reply = z.object({ text: z.string().nullish(), refund: Claim.nullish() })

/** Generates the next answer in a conversation, passing each chunk to `onToken` as it arrives. */
export type Model = (
  lines: Array<Line>,
  onToken: (token: string | null | undefined) => void,
  abortSignal: AbortSignal
) => Promise<z.infer<typeof Reply>>
