/** Keeps the edits to each program across a reload. A browser may deny access to its storage, or have no room left. */
import type { Example } from "./protocol.ts"

const keyOf = ({ fragment }: Example): string => `sluice-playground${fragment}`

export const loadDraft = (example: Example): string | undefined => {
  try {
    return localStorage.getItem(keyOf(example)) ?? undefined
  } catch {
    return undefined
  }
}

/** Returns whether the draft was saved. */
export const saveDraft = (example: Example, source: string): boolean => {
  try {
    if (source === example.source) localStorage.removeItem(keyOf(example))
    else localStorage.setItem(keyOf(example), source)
    return true
  } catch {
    return false
  }
}
