/**
 * Stores the input of an activity in the rows of its step, in front of their own value: `!input {"data":…}\n"card"`. The
 * input then needs no write of its own, and is deleted with the step.
 */
import type { ActivityInput } from "../../core/engine/model/work.ts"
import { activityInputPrefix } from "../journal/storedNames.ts"
import { refersToPayload, type StoredValue, ValueReader } from "./storedValues.ts"

/** What the paths of a stored input begin with. */
export interface InputSources {
  readonly payload: unknown
  readonly input: unknown
}

/** `input` is the JSON of a `StoredValue`, and so has no line break. */
export const withStoredInput = (input: string | undefined, value: string): string =>
  input === undefined ? value : `${activityInputPrefix}${input}\n${value}`

export const withoutStoredInput = (value: string): string =>
  value.startsWith(activityInputPrefix) ? value.slice(value.indexOf("\n") + 1) : value

export const storedInputOf = (value: string): string | undefined =>
  value.startsWith(activityInputPrefix) ? value.slice(activityInputPrefix.length, value.indexOf("\n")) : undefined

/**
 * Returns `undefined` if the input refers to the payload or the run's input of another definition version. A migration may
 * have moved what it refers to, so `.with` must select it again from the converted values.
 */
export const restoreInput = (
  text: string | undefined,
  version: number,
  sources: () => InputSources
): ActivityInput | undefined => {
  if (text === undefined) return undefined
  const stored: StoredValue = JSON.parse(text)
  if (stored.version !== version && refersToPayload(stored)) return undefined
  return { stored: text, read: () => new ValueReader(sources).read(stored) }
}
