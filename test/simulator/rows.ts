/** Formats the rows of the simulator's summary. */

export const row = (count: number, text: string): string => `${String(count).padStart(6)}  ${text}`
