/** How the value of a part gets into its row, and back. */

export interface PartValues {
  /** `insert` writes the row with a text that stands for the value. It changes no row if the part exists. */
  write(value: string, insert: (text: string) => { readonly changes: number | bigint }): void
  read(text: string): string
}

export const inRows: PartValues = { write: (value, insert) => void insert(value), read: (text) => text }
