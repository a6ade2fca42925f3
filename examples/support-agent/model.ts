/** What the agent needs of a language model. */
import { z } from "zod"

export const Line = z.object({ role: z.enum(["user", "assistant"]), content: z.string() })
export type Line = z.infer<typeof Line>

/** The input of the tool `refund`. */
export const Claim = z.object({ order: z.string(), cents: z.int().positive() })
export type Claim = z.infer<typeof Claim>

/** Answers a conversation, and passes each piece of its text to `onToken`. The answer has a `refund` if the model has called that tool. */
export type Model = (
  lines: Array<Line>,
  onToken: (token: string) => void,
  abortSignal: AbortSignal
) => Promise<{ readonly text: string; readonly refund?: Claim | undefined }>
