/** Text helpers for diagrams and CLI output. */

/** Marks a step that has a compensation, and so is undone if the run fails. */
export const undoMark = "↺"

/** Replaces control characters and invalid Unicode with spaces, because some output formats cannot contain them. */
export const toPrintable = (text: string): string => text.replace(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, " ")

export const count = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? "" : "s"}`
