/** Storage of texts by name, such as `localStorage` and `sessionStorage`. */
export interface TextStorage {
  readonly getItem: (name: string) => string | null
  readonly setItem: (name: string, text: string) => void
}
