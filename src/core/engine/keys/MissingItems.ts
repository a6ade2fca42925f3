/** Earlier items of a forEach that its present list has not had so far. A new item may be one of them, with other content or another name. */
import { fingerprintOfItem, type NamedItem, type Naming, namingOf, noFingerprint } from "./itemNames.ts"

/** An earlier item whose work may have taken effect. Parts of earlier releases do not always show its naming and its content. */
export interface EarlierItem {
  /** `other` is a function `name` that the program does not have any more. */
  readonly naming: Naming | "other" | undefined
  readonly fingerprint: number | undefined
}

export class MissingItems {
  /** Names of all earlier items. */
  private readonly known = new Set<string>()
  private readonly byNaming = new Map<EarlierItem["naming"], Set<string>>()
  private readonly byContent = new Map<number, string>()
  /** Earlier item that has come under another name. All other names may have changed, too. */
  private renamed: string | undefined

  /** `item` is `undefined` if nothing remains of its work. */
  add(name: string, item: EarlierItem | undefined): void {
    this.known.add(name)
    if (item === undefined) return
    this.byNaming.set(item.naming, (this.byNaming.get(item.naming) ?? new Set<string>()).add(name))
    const { fingerprint = noFingerprint } = item
    if (fingerprint !== noFingerprint) this.byContent.set(fingerprint, name)
  }

  see(name: string): void {
    for (const names of this.byNaming.values()) names.delete(name)
  }

  /** Returns the name of a missing item that may be the same as a new one. `isMigrated` says that texts and numbers may have changed, too. */
  repeatedBy({ label, named }: NamedItem, isMigrated = false): string | undefined {
    if (this.known.has(named.name)) return undefined
    if (this.renamed !== undefined) return this.renamed
    const own = namingOf(label)
    const mayChange = own === "content" || (own === "value" && isMigrated)
    for (const [naming = own, names] of this.byNaming) {
      if (names.size === 0) continue
      const [first] = names
      if (mayChange || naming !== own) return first
      const same = this.byContent.size === 0 ? undefined : this.byContent.get(fingerprintOfItem(label))
      if (same !== undefined && names.has(same)) this.renamed = same
    }
    return this.renamed
  }

  /** Whether a new item may be an earlier one, unless that still comes. */
  isAwaitedBy(item: NamedItem, isMigrated = false): boolean {
    return this.repeatedBy(item, isMigrated) !== undefined && this.renamed === undefined
  }
}

export const describeMissing = (earlier: string, present: string): string =>
  `has begun item '${earlier}', which \`items\` does not return any more. The new item '${present}' may be the same, and would get another idempotency key. Restore the earlier items and their \`name\`, and use \`Durable.retry\``
