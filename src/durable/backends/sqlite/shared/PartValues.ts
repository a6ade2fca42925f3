/**
 * Controls how the result of a step or branch is stored in its `sluice_part` row. A Durable Object uses this to move
 * oversized values into another table.
 */

export interface PartValues {
  /**
   * Calls `insert` with the value itself or, if the value is stored elsewhere, with a reference to it. `insert` reports
   * 0 changes if the row already exists.
   */
  write(value: string, insert: (text: string) => { readonly changes: number | bigint }): void
  read(text: string): string
}

export const inlinePartValues: PartValues = { write: (value, insert) => void insert(value), read: (text) => text }
