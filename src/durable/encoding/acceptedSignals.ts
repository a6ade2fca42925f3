/**
 * A sender may not know the rules of a signal: the CLI has only its structure, and an older program may lack them. So a sender that has
 * asked rules ends the JSON with a line break, and the run asks them for every other signal.
 */
import type { ValueCodec } from "./codecs.ts"

export const isAccepted = (text: string): boolean => text.endsWith("\n")

export const asAccepted = (text: string): string => (isAccepted(text) ? text : `${text}\n`)

/** Reads the payload of a signal in an inbox. */
export const readSignal = (codec: ValueCodec, text: string): unknown =>
  isAccepted(text) ? codec.decode(text) : codec.admit(text)
