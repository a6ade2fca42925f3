/** Groups the entries of a run's event stream, and checks that the stream is well formed. */

export interface Entry {
  readonly _tag: "Emitted" | "Kept" | "Discarded"
  readonly n: number
  readonly group: number
  readonly payload?: unknown
}

export interface Group {
  readonly payloads: Array<unknown>
  end?: Entry
}

/** Returns the groups in the order of their first events. Throws at a gap, and at an entry without an open group. */
export const groupsOf = (entries: ReadonlyArray<Entry>): ReadonlyArray<Group> => {
  const groups = new Map<number, Group>()
  for (const [index, entry] of entries.entries()) {
    if (entry.n !== entries[0]!.n + index) throw new Error(`There is a gap before entry ${entry.n}`)
    // Retention has deleted the start of such a group.
    if (entry.group < entries[0]!.n) continue
    if (entry._tag === "Emitted" && entry.group === entry.n) groups.set(entry.n, { payloads: [] })
    const group = groups.get(entry.group)
    if (group === undefined || group.end !== undefined) throw new Error(`Entry ${entry.n} has no open group`)
    if (entry._tag === "Emitted") group.payloads.push(entry.payload)
    else group.end = entry
  }
  return [...groups.values()]
}

/** Describes each group, as in `Kept ab`. */
export const textsOf = (entries: ReadonlyArray<Entry>): ReadonlyArray<string> =>
  groupsOf(entries).map(({ end, payloads }) => `${end?._tag ?? "Open"} ${payloads.join("")}`)

export const keptOf = (entries: ReadonlyArray<Entry>): ReadonlyArray<string> =>
  textsOf(entries).filter((text) => !text.startsWith("Discarded"))
