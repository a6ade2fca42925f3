/**
 * Marks a signal that has passed its schema's refinements, by ending its JSON with a line break. The run checks
 * unmarked signals itself.
 *
 * Not every sender can check refinements. The CLI only knows a signal's structure, and an older deployment may have an
 * older schema.
 */
import type { ValueCodec } from "./codecs.ts"

export const isValidatedSignal = (text: string): boolean => text.endsWith("\n")

export const markAsValidated = (text: string): string => (isValidatedSignal(text) ? text : `${text}\n`)

/** Decodes a signal's payload, and checks its refinements unless the sender already has. */
export const readSignal = (codec: ValueCodec, text: string): unknown =>
  isValidatedSignal(text) ? codec.decode(text) : codec.decodeStrict(text)
