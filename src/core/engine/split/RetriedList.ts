/** The list of a forEach that a run in memory retries. It refuses a key that would swallow or repeat the work of an earlier attempt. */
import { Predicate, Result } from "effect"
import { identityOf } from "../../base/sameValue.ts"
import { KeyRefused } from "../call/Awaiting.ts"
import { namingOf, withoutNumber } from "../keys/itemNames.ts"
import type { Label, Run } from "../model.ts"
import { type Branch, type Branches, Listed, type Streamed } from "./items.ts"
import type { Tally } from "./joinTally.ts"

/** What the failed attempts of a visit have done under keys. */
interface Earlier {
  readonly seq: number
  /** Number of the items with each name that several have had. */
  readonly equals: Map<unknown, number>
  /** Names of the objects that have succeeded, by their `id`. */
  readonly rows: Map<unknown, string>
  /** Names of the objects whose JSON others have, too, as they differ only in a Map or a secret. They are found by their identity. */
  readonly alike: Map<unknown, string>
  /** Those of these names whose keys were read. */
  readonly used: Set<string>
}

const ofRuns = new WeakMap<Run, Earlier>()

export class RetriedList {
  private readonly run: Run
  private readonly earlier: Earlier
  private readonly all: Array<Branch> = []
  /** Items that have read their keys. */
  private readonly keyed = new Set<Branch>()
  /** Items of which an earlier attempt had more with the same name. */
  private readonly fewer = new Set<Branch>()
  /** Names under which items have succeeded before. */
  private readonly formerNames = new Map<Branch, string | undefined>()
  /** Names that items have had among others with the same JSON. */
  private readonly formerPlaces = new Map<Branch, string | undefined>()

  private constructor(run: Run) {
    const [{ seq }, known] = [run.keys, ofRuns.get(run)]
    this.run = run
    this.earlier =
      known?.seq === seq ? known : { seq, equals: new Map(), rows: new Map(), alike: new Map(), used: new Set() }
  }

  /** `undefined` if the items come one by one. */
  static of(run: Run, source: unknown): RetriedList | undefined {
    return Array.isArray(source) || source instanceof Set || source instanceof Map ? new RetriedList(run) : undefined
  }

  add(branch: Branch): void {
    this.all.push(branch)
    branch.named.beforeKey = () => {
      const [{ name }, former] = [branch.named, this.formerNames.get(branch)]
      if (this.fewer.has(branch))
        this.refuse(branch, "an item with the same name has left the list, and may have used this key")
      if (former !== undefined && former !== name)
        this.refuse(
          branch,
          "it has succeeded with the same `id` and other content, and a new key would repeat its work"
        )
      const place = this.formerPlaces.get(branch) ?? name
      if (place !== name && (this.earlier.used.has(place) || this.earlier.used.has(name)))
        this.refuse(branch, "other items have the same JSON, and its place among them has changed")
      this.keyed.add(branch)
    }
  }

  private refuse({ index }: Branch, reason: string): never {
    throw new KeyRefused(
      `Item ${index} of state '${this.run.state}' in workflow '${this.run.workflow}' gets no idempotency key: ${reason}. Give the items unique names, such as \`{ name: ({ item }) => item.id }\``
    )
  }

  /** Reads the whole list before its first item begins; `undefined` if there is nothing to compare it with. */
  whole(branches: Branches | Streamed): Branches | undefined {
    const { alike, equals, rows } = this.earlier
    if (alike.size + equals.size + rows.size === 0) return undefined
    const all = branches.rest()
    for (const [name, group] of equals.size === 0 ? [] : this.groups(nameOf))
      if (group.length < (equals.get(name) ?? 0)) for (const branch of group) this.fewer.add(branch)
    for (const [id, branch] of this.rows) this.formerNames.set(branch, rows.get(id))
    for (const [identity, branch] of alike.size === 0 ? [] : this.distinct)
      this.formerPlaces.set(branch, alike.get(identity))
    return new Listed(all.length, (index) => all[index]!)
  }

  /** Notes the work of an attempt that has failed. */
  fail(branches: Branches | Streamed, tally: Tally | undefined): void {
    const { earlier, keyed } = this
    if (keyed.size === 0) return
    ofRuns.set(this.run, earlier)
    const succeeded = new Set(tally?.successes.map(({ index }) => index))
    // An item that has not started may fail to be named. The attempt has its own failure already.
    Result.try(() => {
      branches.rest()
      for (const [name, group] of this.groups(nameOf))
        if (group.length > 1 && group.some((branch) => keyed.has(branch))) earlier.equals.set(name, group.length)
      for (const [id, branch] of this.rows)
        if (keyed.has(branch) && succeeded.has(branch.index)) earlier.rows.set(id, branch.named.name)
      this.noteAlike()
    })
  }

  private noteAlike(): void {
    const { distinct, earlier, keyed } = this
    const names = distinct.map(([, { named }]) => named.name)
    const shared = new Set(names.filter((name) => name !== withoutNumber(name)).map(withoutNumber))
    for (const [identity, branch] of distinct) {
      const { name } = branch.named
      if (!shared.has(withoutNumber(name))) continue
      if (keyed.has(branch)) earlier.used.add(name)
      if (keyed.has(branch) || !earlier.alike.has(identity)) earlier.alike.set(identity, name)
    }
  }

  /** Objects without a name whose content no other item has, by their identity. */
  private get distinct(): ReadonlyArray<readonly [unknown, Branch]> {
    return this.uniqueBy((label) => (namingOf(label) === "content" ? identityOf(label.item) : undefined))
  }

  /** Objects without a name whose `id` no other item has. */
  private get rows(): ReadonlyArray<readonly [unknown, Branch]> {
    return this.uniqueBy(idOf)
  }

  private uniqueBy(by: (label: Label) => unknown): ReadonlyArray<readonly [unknown, Branch]> {
    return [...this.groups(by)].flatMap(([id, group]) =>
      Predicate.isNotNullish(id) && group.length === 1 ? [[id, group[0]!] as const] : []
    )
  }

  private groups(by: (label: Label) => unknown): ReadonlyMap<unknown, ReadonlyArray<Branch>> {
    const groups = new Map<unknown, Array<Branch>>()
    for (const branch of this.all) {
      const key = by(branch.label)
      if (!groups.has(key)) groups.set(key, [])
      groups.get(key)!.push(branch)
    }
    return groups
  }
}

const nameOf = ({ item, name }: Label): string => name ?? identityOf(item)

const idOf = ({ item, name }: Label): unknown =>
  name === undefined && Predicate.hasProperty(item, "id") ? item.id : undefined
