/**
 * Controls how a result is stored in its `sluice_part` row. A Durable Object uses this to move oversized values into
 * another table.
 */

export interface PartValues {
  /** Calls `insert` with the value, or with a reference to it. `insert` reports 0 changes if the row already exists. */
  write(value: string, insert: (text: string) => { readonly changes: number | bigint }): void
  read(text: string): string
}

export const inlinePartValues: PartValues = { write: (value, insert) => void insert(value), read: (text) => text }
