/**
 * Records whether a signal has already passed its schema's refinements. Not every sender can check refinements: the CLI
 * only knows a signal's structure, and an older deployment may have an older schema. A sender that has checked them
 * ends the JSON with a line break, and the run checks all other signals itself.
 */
import type { ValueCodec } from "./codecs.ts"

export const isValidatedSignal = (text: string): boolean => text.endsWith("\n")

export const markAsValidated = (text: string): string => (isValidatedSignal(text) ? text : `${text}\n`)

/** Decodes a signal's payload, and checks its refinements unless the sender already has. */
export const readSignal = (codec: ValueCodec, text: string): unknown =>
  isValidatedSignal(text) ? codec.decode(text) : codec.decodeStrict(text)
