/**
 * Copies values into and out of the store, so that user code can never change a stored value in place.
 *
 * `freezeCopy` copies a value once, and freezes its objects and lists. All readers then share those, so `===` finds a
 * row. `readFrozen` copies only what cannot be frozen: Dates, Maps, Sets, bytes, and the objects around them. It also
 * copies a top-level list, so that `sort` and `push` work.
 */
import { DateTime, Duration, Option, Predicate, Result, Schema } from "effect"
import { asCallDefect } from "../base/callDefects.ts"
import { hasMethod } from "../base/deepCopy.ts"
import { isAlike, membersOf } from "../base/isAlike.ts"
import { PrivateFieldCarrier } from "../base/PrivateFieldCarrier.ts"
import { isDate, isUint8Array, localPrototypeOf } from "../base/realms.ts"

type Fields = Record<string, unknown>

type Rows = ReadonlyArray<unknown>

/** Compares two instances of a class that we cannot look into, such as `URL`. */
export type SameInstance = (a: object, b: object) => boolean

const isObject = (value: unknown): value is Fields => typeof value === "object" && value !== null

/**
 * Marks an object that we have frozen, and that holds nothing mutable. `Object.isFrozen` says nothing about nested
 * objects, and a WeakSet is several times slower.
 */
class Immutable extends PrivateFieldCarrier {
  readonly #isImmutable = true

  static has(value: object): boolean {
    return #isImmutable in value
  }
}

/** Marks a top-level list whose rows are all immutable, so that reading it does not have to look at them. */
class ImmutableRows extends PrivateFieldCarrier {
  readonly #areImmutable = true

  static has(list: object): boolean {
    return #areImmutable in list
  }
}

/** A `model` is an Option or an instance of a `Schema.Class`. A `constant` is immutable by itself. */
type Kind = "object" | "model" | "list" | "map" | "set" | "date" | "bytes" | "constant" | "instance"

const kindOf = (value: object): Kind => {
  const prototype = localPrototypeOf(value)
  if (prototype === Object.prototype || prototype === null) return hasMethod(value) ? "instance" : "object"
  if (prototype === Array.prototype) return "list"
  if (prototype === Date.prototype) return "date"
  if (prototype === Map.prototype) return "map"
  if (prototype === Set.prototype) return "set"
  if (isUint8Array(value)) return "bytes"
  if (isModel(value)) return "model"
  return DateTime.isDateTime(value) || Duration.isDuration(value) ? "constant" : "instance"
}

/** Most rows are plain objects of primitives, which can be copied twice as fast. */
const isFlat = (value: Fields): boolean => {
  if (Object.getPrototypeOf(value) !== Object.prototype) return false
  for (const key in value) if (Predicate.isObjectKeyword(value[key])) return false
  return true
}

export const isModel = (value: object): boolean => Option.isOption(value) || Schema.isSchema(value.constructor)

const canFreeze = (kind: Kind): boolean => kind === "object" || kind === "list" || kind === "model"

const isShareable = (value: unknown): boolean =>
  !isObject(value) || Immutable.has(value) || kindOf(value) === "constant"

/**
 * Copies one object, and replaces each nested object with the result of `copyMember`. That function also receives what
 * `twin` has in the same position.
 */
const copyWith = (
  value: Fields,
  kind: Kind,
  twin: unknown,
  copyMember: (member: Fields, twin: unknown) => unknown
): object => {
  if (kind === "object" || kind === "model") {
    const copy = kind === "model" ? copyModel(value) : { ...value }
    if (Object.getPrototypeOf(value) === null) Object.setPrototypeOf(copy, null)
    for (const key in copy) {
      const member = copy[key]
      if (isObject(member) && Object.hasOwn(copy, key))
        copy[key] = copyMember(member, isObject(twin) ? twin[key] : undefined)
    }
    return copy
  }
  if (kind === "date" && isDate(value)) return new Date(value)
  // A Buffer's own `slice` would share its memory.
  if (kind === "bytes") return Uint8Array.prototype.slice.call(value)
  const twins = membersOf(twin)
  const members = Array.from(membersOf(value), (member, at) =>
    isObject(member) ? copyMember(member, twins[at]) : member
  )
  if (kind === "list") return members
  if (kind === "set") return new Set(members)
  const map = new Map()
  for (let at = 0; at < members.length; at += 2) map.set(members[at], members[at + 1])
  return map
}

/** Only the constructor can create private fields. But it validates again, and a refinement may no longer hold. */
const copyModel = (value: Fields): Fields => {
  const makeEmpty = () => Object.create(Object.getPrototypeOf(value))
  const construct = () => Reflect.construct(value.constructor, [{ ...value }])
  return Object.assign(Option.isOption(value) ? makeEmpty() : Result.getOrElse(Result.try(construct), makeEmpty), value)
}

const isUnchanged = (stored: object, copy: object, sameInstance: SameInstance): boolean =>
  isAlike(
    copy,
    stored,
    (a, b) => localPrototypeOf(a) === localPrototypeOf(b) && (sameInstance(a, b) || kindOf(b) !== "instance")
  )

/**
 * A row with a Date must be copied for its readers, but `rows.filter((row) => row !== next)` must still work. So they
 * all get the same copy, until one of them changes the Date.
 */
const readCopies = /* @__PURE__ */ new WeakMap<object, object>()
const storedRows = /* @__PURE__ */ new WeakMap<object, object>()

/** From this depth on, we remember each copy, to notice cycles and to copy a shared object only once. */
const minTrackedDepth = 4

class Freezer {
  private readonly sameInstance: SameInstance
  /** `undefined` stands for an object that is still being copied. */
  private copies: Map<object, object | undefined> | undefined = undefined

  constructor(sameInstance: SameInstance) {
    this.sameInstance = sameInstance
  }

  freeze(value: Fields, given: unknown, depth: number): object {
    const stored = isObject(given) ? (Immutable.has(given) ? given : depth > 0 && storedRows.get(given)) : undefined
    if (stored && isUnchanged(stored, value, this.sameInstance)) return stored
    if (depth < minTrackedDepth) return this.copy(value, given, depth)
    this.copies ??= new Map()
    if (!this.copies.has(value)) this.copies.set(value, undefined).set(value, this.copy(value, given, depth))
    const copy = this.copies.get(value)
    if (copy !== undefined) return copy
    throw asCallDefect(
      new TypeError("The store cannot copy a value that contains itself. Declare its key with `Workflow.type`")
    )
  }

  private copy(value: Fields, given: unknown, depth: number): object {
    if (isFlat(value)) return Object.freeze(new Immutable({ ...value }))
    const kind = kindOf(value)
    if (kind === "constant" || kind === "instance") return value
    let isImmutable = true
    const copy = copyWith(value, kind, given, (member, twin) => {
      const frozen = this.freeze(member, twin, depth + 1)
      isImmutable &&= isShareable(frozen)
      return frozen
    })
    return isImmutable && canFreeze(kind) ? Object.freeze(new Immutable(copy)) : copy
  }

  /** The list itself is not frozen, because nobody else gets it, and copying a frozen list is slow. */
  freezeRows(list: Rows, given: Rows, previous: Rows): Rows {
    const rows = list.slice()
    let areImmutable = true
    for (let at = findChange(rows, previous, 0); at < rows.length; at = findChange(rows, previous, at + 1)) {
      const row = rows[at]
      if (!isObject(row) || (list === given && Immutable.has(row))) continue
      rows[at] = this.freeze(row, given[at], 1)
      areImmutable &&= isShareable(rows[at])
    }
    if (areImmutable) new ImmutableRows(rows)
    return rows
  }
}

/** Returns the first position from `from` on at which the lists may differ. */
const findChange = (rows: Rows, previous: Rows, from: number): number => {
  const end = Math.min(rows.length, previous.length)
  let at = from
  while (at < end && rows[at] === previous[at]) at++
  return at
}

const isList = (value: unknown): value is Rows => Array.isArray(value) && localPrototypeOf(value) === Array.prototype

const noRows: Rows = []

/** Returns the copy of `value` that the store keeps. `previous` is the value that it replaces, and only saves time. */
export const freezeCopy = (value: unknown, previous?: unknown): unknown => {
  if (!isObject(value)) return value
  const freezer = new Freezer(Object.is)
  if (!isList(value)) return freezer.freeze(value, value, 0)
  return freezer.freezeRows(value, value, isList(previous) && ImmutableRows.has(previous) ? previous : noRows)
}

/** Like `freezeCopy`, for the result of encoding and decoding `given`. Rows that came from the store keep their identity. */
export const freezeDecoded = (decoded: unknown, given: unknown, sameInstance: SameInstance): unknown => {
  if (!isObject(decoded)) return decoded
  const freezer = new Freezer(sameInstance)
  return isList(decoded) ? freezer.freezeRows(decoded, membersOf(given), noRows) : freezer.freeze(decoded, given, 0)
}

/** Whether `rows` can be pushed onto `list`. Both must have come from `freezeCopy` or `concatRows`. */
export const canPushRows = (list: Rows, rows: Rows): boolean => ImmutableRows.has(rows) || !ImmutableRows.has(list)

export const concatRows = (list: Rows, rows: Rows): Array<unknown> => {
  const all = [...list, ...rows]
  if (ImmutableRows.has(rows) && (list.length === 0 || ImmutableRows.has(list))) new ImmutableRows(all)
  return all
}

export const firstRows = (list: Rows, count: number): Rows => {
  const rows = list.slice(0, count)
  if (ImmutableRows.has(list)) new ImmutableRows(rows)
  return rows
}

/** Whether a stored value holds an instance of a class that we can neither freeze nor copy. */
export const hasInstances = (stored: unknown): boolean => {
  if (!isObject(stored) || Immutable.has(stored) || ImmutableRows.has(stored)) return false
  const kind = kindOf(stored)
  return (
    kind === "instance" ||
    (kind === "object" || kind === "model" ? Object.values(stored) : membersOf(stored)).some(hasInstances)
  )
}

/**
 * Returns a stored value in the form that user code gets. Its instances are taken from `decoded`, which is a deep copy
 * if the caller can make one.
 */
export const readFrozen = (stored: unknown, decoded = stored, sameInstance: SameInstance = Object.is): unknown => {
  if (!isObject(stored)) return stored
  if (!isList(stored)) return Immutable.has(stored) ? stored : copyOut(stored, decoded, undefined, sameInstance)
  if (ImmutableRows.has(stored)) return stored.slice()
  const twins = membersOf(decoded)
  return stored.map((row, at) => (isObject(row) ? copyOut(row, twins[at], "list", sameInstance) : row))
}

const copyOut = (stored: Fields, decoded: unknown, parent: Kind | undefined, sameInstance: SameInstance): unknown => {
  if (Immutable.has(stored)) return stored
  const kind = kindOf(stored)
  if (kind === "constant") return stored
  const isRow = parent !== undefined && (canFreeze(kind) || (kind === "instance" && parent !== "object"))
  const earlier = isRow ? readCopies.get(stored) : undefined
  if (earlier !== undefined && isUnchanged(stored, earlier, sameInstance)) return earlier
  const copy =
    kind === "instance"
      ? decoded
      : copyWith(stored, kind, decoded, (member, twin) => copyOut(member, twin, kind, sameInstance))
  if (isRow && isObject(copy)) {
    readCopies.set(stored, copy)
    storedRows.set(copy, stored)
  }
  return canFreeze(kind) ? Object.freeze(copy) : copy
}
