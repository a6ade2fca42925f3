/**
 * Stores a value that has no schema, such as a `forEach` item, either whole or not at all.
 *
 * An object that belongs to the step's payload is stored as its path, as in `["path", ["order", "lines", 2]]`. The
 * payload's schema then restores it, even if it is a class instance, and the journal holds it only once. Anything else
 * must be plain data.
 */
import { Function, Predicate } from "effect"
import { isAlike } from "../../core/base/isAlike.ts"
import { isMap, isSet, localPrototypeOf } from "../../core/base/realms.ts"
import { tryOr } from "../../core/base/tryOr.ts"
import type { Data } from "../records/parts.ts"
import { readData, writeData } from "./schemalessCodec.ts"

/** A string is a property's name, and a number is a position in an array, Map, Set or other collection. */
type Path = ReadonlyArray<string | number>

/** Like `Data`, but it may refer to the payload, or to an entry of `StoredValue.shared`. */
export type ValueData =
  | Exclude<Data, readonly ["list" | "Set" | "Map" | "object" | "instance", unknown]>
  | readonly ["list" | "Set" | "Map", ReadonlyArray<ValueData>]
  | readonly ["object", Readonly<Record<string, ValueData>>]
  | readonly ["path", Path]
  | readonly ["shared", number]

/** Survives `JSON.stringify`. */
export interface StoredValue {
  readonly data: ValueData
  /** The definition version whose payload the paths refer to. A migration may move or reorder what they point to. */
  readonly version: number
  /** The large values that occur more than once, such as an attachment of 2,500 mails. */
  readonly shared?: ReadonlyArray<ValueData> | undefined
}

/** The message is a phrase such as "a class instance at `.amount`". It names no value, so it may be logged. */
export class UnstorableValue extends Error {}

/** From this many characters on, a value is worth a path or an entry in `shared`. */
const minLargeSize = 256

/** Only a circular value is nested this deeply. */
const maxDepth = 1000

const isLargeString = (value: unknown): boolean => typeof value === "string" && value.length >= minLargeSize

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/** Effect's tagged values, such as an `Option`, are iterable only so that they can be yielded. */
const isCollection = (value: object): value is Iterable<unknown> =>
  Predicate.isIterable(value) && !("_tag" in value) && !ArrayBuffer.isView(value)

interface Location {
  readonly parent: Location | undefined
  readonly step: Path[number]
}

const pathOf = ({ parent, step }: Location): Path => (parent === undefined ? [] : [...pathOf(parent), step])

export class ValueWriter {
  private readonly locations = new Map<unknown, Location>()
  private readonly original: ValueReader
  private readonly version: number
  /** The value for which each path was written. User code may have moved it within its copy of the payload. */
  readonly originals: Map<Path, unknown> = new Map()

  /**
   * Create the writer before user code gets `payload`, because that code may sort or edit it in place. `decodePayload`
   * returns a fresh copy, as a restart would see it.
   */
  constructor(payload: unknown, decodePayload: () => unknown, version: number) {
    this.original = new ValueReader(decodePayload)
    this.version = version
    this.locate(payload, undefined, "")
  }

  private locate(value: unknown, parent: Location | undefined, step: Location["step"]): void {
    if (!(isObject(value) || isLargeString(value)) || this.locations.has(value)) return
    const location = { parent, step }
    this.locations.set(value, location)
    if (!isObject(value) || ArrayBuffer.isView(value)) return
    let position = 0
    if (isCollection(value)) for (const member of value) this.locate(member, location, position++)
    else for (const [key, inner] of Object.entries(value)) this.locate(inner, location, key)
  }

  private isUnchanged(value: unknown, path: Path): boolean {
    return tryOr(() => isAlike(this.original.at(path, this.version), value, Function.constTrue), false)
  }

  /** Throws `UnstorableValue` unless the whole value can be restored. */
  write(value: unknown): StoredValue {
    return this.writeAll([value])[0]!
  }

  /** The results have one `shared` array in common, so that a caller can store it once. */
  writeAll(values: ReadonlyArray<unknown>): ReadonlyArray<StoredValue> {
    const { locations, version } = this
    const shared: Array<ValueData> = []
    /** The large values seen so far. The second occurrence of each gets a reference. */
    const references = new Map<unknown, ValueData | undefined>()
    const steps: Array<Path[number]> = []
    let size = 0
    const reject = (what: string): never => {
      const where = steps.slice(0, 8).map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`))
      throw new UnstorableValue(steps.length === 0 ? what : `${what} at \`${where.join("")}\``)
    }
    const writeInner = (value: unknown, step: Path[number]): ValueData => {
      size += typeof step === "string" ? step.length : 1
      if (steps.push(step) > maxDepth) reject("a circular reference")
      const data = write(value)
      steps.pop()
      return data
    }
    const writeContent = (value: unknown): ValueData => {
      if (Array.isArray(value)) return ["list", Array.from(value, writeInner)]
      if (isSet(value) || isMap(value))
        return [isSet(value) ? "Set" : "Map", Array.from<unknown, ValueData>(value, writeInner)]
      const prototype = isObject(value) ? localPrototypeOf(value) : undefined
      if (isObject(value) && (prototype === Object.prototype || prototype === null))
        return [
          "object",
          Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, writeInner(inner, key)]))
        ]
      const stored = writeData(value, Number.POSITIVE_INFINITY)
      if (!stored?.isWhole) {
        if (!isObject(value)) return reject(`a ${typeof value}`)
        return reject(locations.has(value) ? "a class instance of the payload that was changed" : "a class instance")
      }
      size += String(stored.data).length
      // The cast is sound because containers were handled above.
      return stored.data as ValueData
    }
    const write = (value: unknown): ValueData => {
      if (typeof value === "string" && !isLargeString(value)) size += value.length
      if (isPlainPrimitive(value)) return value
      const reference = references.get(value)
      if (reference !== undefined) return reference
      const location = locations.get(value)
      const path = location && pathOf(location)
      if (path !== undefined && this.isUnchanged(value, path)) {
        this.originals.set(path, value)
        references.set(value, ["path", path])
        return references.get(value)!
      }
      const sizeBefore = size
      const data = writeContent(value)
      if (size - sizeBefore < minLargeSize) return data
      references.set(value, references.has(value) ? ["shared", shared.push(data) - 1] : undefined)
      return references.get(value) ?? data
    }
    return values.map(write).map((data) => (shared.length === 0 ? { data, version } : { data, version, shared }))
  }
}

const isPlainPrimitive = (value: unknown): value is string | number | boolean | null =>
  typeof value === "string"
    ? !isLargeString(value)
    : value === null || typeof value === "boolean" || (Number.isFinite(value) && !Object.is(value, -0))

/** Reading many values with one reader decodes each payload and each shared value once. */
export class ValueReader {
  private readonly decodePayload: (version: number) => unknown
  private readonly payloads = new Map<number, unknown>()
  private readonly members = new Map<unknown, ReadonlyArray<unknown>>()
  private readonly sharedValues = new Map<ValueData, unknown>()

  /** `decodePayload` returns the step's payload in a definition version. It is called only if a value has a path. */
  constructor(decodePayload: (version: number) => unknown) {
    this.decodePayload = decodePayload
  }

  /**
   * Throws if the payload no longer has one of the value's paths. Pass the `writer` of a value that has just been written,
   * if the reader's payload is the one that user code has had.
   */
  read({ data, shared = [], version }: StoredValue, writer?: ValueWriter): unknown {
    const read = (data: ValueData): unknown => {
      if (!isObject(data)) return data
      switch (data[0]) {
        case "list":
          return data[1].map(read)
        case "Set":
          return new Set(data[1].map(read))
        case "Map":
          // The cast is sound because a Map's members are pairs.
          return new Map(data[1].map(read) as Array<[unknown, unknown]>)
        case "object":
          return Object.fromEntries(Object.entries(data[1]).map(([key, inner]) => [key, read(inner)]))
        case "path":
          return writer?.originals.get(data[1]) ?? this.at(data[1], version)
        case "shared": {
          const content = shared[data[1]]!
          if (!this.sharedValues.has(content)) this.sharedValues.set(content, read(content))
          return this.sharedValues.get(content)
        }
        default:
          return readData(data)
      }
    }
    return read(data)
  }

  at(path: Path, version: number): unknown {
    if (!this.payloads.has(version)) this.payloads.set(version, this.decodePayload(version))
    return path.reduce((parent: unknown, step) => {
      const value: unknown = typeof step === "string" ? Object(parent)[step] : this.membersOf(parent)[step]
      if (value !== undefined) return value
      throw new Error(
        `The payload no longer has \`${path.join(".")}\`, which a stored value refers to: restore its schema`
      )
    }, this.payloads.get(version))
  }

  private membersOf(collection: unknown): ReadonlyArray<unknown> {
    if (Array.isArray(collection)) return collection
    if (!this.members.has(collection))
      this.members.set(collection, Predicate.isIterable(collection) ? Array.from(collection) : [])
    return this.members.get(collection)!
  }
}

/** Rebuilds `data` with each of its references replaced. */
const mapReferences = (
  data: ValueData,
  replace: (reference: Extract<ValueData, readonly ["path" | "shared", unknown]>) => ValueData
): ValueData => {
  if (!isObject(data)) return data
  const map = (inner: ValueData) => mapReferences(inner, replace)
  if (data[0] === "path" || data[0] === "shared") return replace(data)
  if (data[0] === "list" || data[0] === "Set" || data[0] === "Map") return [data[0], data[1].map(map)]
  if (data[0] !== "object") return data
  return ["object", Object.fromEntries(Object.entries(data[1]).map(([key, inner]) => [key, map(inner)]))]
}

/** Returns one result of `writeAll` in a form that does not carry the others' shared values. */
export const withoutShared = ({ data, shared, version }: StoredValue): StoredValue => {
  const inline = (data: ValueData): ValueData =>
    mapReferences(data, (reference) => (reference[0] === "shared" ? inline(shared![reference[1]]!) : reference))
  return { data: shared === undefined ? data : inline(data), version }
}

/** Whether the value has a path, or one that begins with `firstStep`. */
export const refersToPayload = (stored: StoredValue, firstStep?: string): boolean => {
  let hasPath = false
  mapReferences(withoutShared(stored).data, (reference) => {
    hasPath ||= reference[0] === "path" && (firstStep === undefined || reference[1][0] === firstStep)
    return reference
  })
  return hasPath
}
