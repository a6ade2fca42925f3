/** Words and signs for pictures and for the command. */

/** Mark for a step that is undone when the run fails. */
export const undoMark = "↺"

/** Returns a text without characters that an output format cannot contain: control characters and invalid characters. */
export const printable = (text: string): string => text.replace(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, " ")

export const count = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? "" : "s"}`
