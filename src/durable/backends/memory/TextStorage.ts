/** A synchronous key-value store for strings, such as `localStorage` or `sessionStorage`. */
export interface TextStorage {
  readonly getItem: (name: string) => string | null
  readonly setItem: (name: string, text: string) => void
}
