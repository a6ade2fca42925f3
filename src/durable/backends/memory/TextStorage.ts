/** A synchronous key-value store for strings, such as `localStorage` or `sessionStorage`. */
export interface TextStorage {
  /** Returns the string that is stored under `name`, or `null` if there is none. */
  readonly getItem: (name: string) => string | null
  /** Stores a string under `name`, replacing any earlier one. */
  readonly setItem: (name: string, text: string) => void
}
