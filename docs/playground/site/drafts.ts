/**
 * Keeps the edits to each program. Several tabs may edit the same example, so one stored text would not be enough:
 *
 * - `sessionStorage` has the tab's own text, which a reload restores.
 * - `localStorage` has the latest text of any tab, with which a new tab opens, and a list of versions. A tab overwrites
 *   only the version that it has written itself.
 *
 * A browser may deny access to its storage, or have no room left.
 */
import type { Example } from "./protocol.ts"

const keyOf = ({ fragment }: Example): string => `sluice-playground${fragment}`

const versionsKeyOf = ({ fragment }: Example): string => `sluice-playground-versions${fragment}`

/** The version that this tab's next edit replaces, by the program's fragment. */
const ownVersions = new Map<string, string>()

export const loadDraft = (example: Example): string | undefined => {
  try {
    return sessionStorage.getItem(keyOf(example)) ?? localStorage.getItem(keyOf(example)) ?? undefined
  } catch {
    return undefined
  }
}

/** Returns the saved versions of a program, newest first. */
export const loadVersions = (example: Example): ReadonlyArray<string> => {
  try {
    const versions: ReadonlyArray<string> = JSON.parse(localStorage.getItem(versionsKeyOf(example)) ?? "[]")
    return [...new Set([localStorage.getItem(keyOf(example)) ?? [], versions].flat())]
  } catch {
    return []
  }
}

/** Makes the next edit start a new version, so that the current one stays. */
export const keepVersion = ({ fragment }: Example): void => void ownVersions.delete(fragment)

/** Returns whether the draft was saved. */
export const saveDraft = (example: Example, source: string): boolean => {
  try {
    // This comes first, so that a reload keeps the program even if the versions have filled `localStorage`.
    sessionStorage.setItem(keyOf(example), source)
    const isEdited = source !== example.source
    const others = loadVersions(example).filter((version) => !isEdited || version !== ownVersions.get(example.fragment))
    const isNew = isEdited && !others.includes(source)
    localStorage.setItem(versionsKeyOf(example), JSON.stringify(isNew ? [source, ...others] : others))
    if (isNew) ownVersions.set(example.fragment, source)
    else keepVersion(example)
    if (isEdited) localStorage.setItem(keyOf(example), source)
    else localStorage.removeItem(keyOf(example))
    return true
  } catch {
    return false
  }
}
