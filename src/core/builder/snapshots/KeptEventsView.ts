/**
 * Provides the `events` of an in-memory run's snapshots: a record that keeps its identity while the run only repeats
 * itself, as when it reports `{ percent: 0 }` once a second.
 *
 * If in doubt, an event counts as a change, because a further snapshot does no harm, whereas a stale one does. So we do
 * not use `Equal.equals`, which ignores the order of a Map, and may compare two entities only by their ids.
 */
import { DateTime, Duration } from "effect"
import { isDate, isMap, isSet, isUint8Array, localPrototypeOf } from "../../base/realms.ts"
import { tryOr } from "../../base/tryOr.ts"
import { isModel } from "../../graph/frozenValues.ts"

type Events = Readonly<Record<string, unknown>>

/** Everything in a payload, as a flat list. It is `undefined` if the payload is too large, circular or unreadable. */
type Content = ReadonlyArray<unknown> | undefined

/** Keeps a snapshot cheap, however large its events are. */
const maxContentLength = 1000

export class KeptEventsView {
  private shown: Events = {}
  /** Recorded because a handler may mutate a `Workflow.type` payload and then emit it again. */
  private readonly shownContents = new Map<string, Content>()
  private readonly unreadPayloads = new Map<string, unknown>()

  set(name: string, payload: unknown): void {
    this.unreadPayloads.set(name, payload)
  }

  get current(): Events {
    for (const [name, payload] of this.unreadPayloads) {
      const content = tryOr(() => contentOf(payload), undefined)
      if (isSame(content, this.shownContents.get(name))) continue
      this.shown = { ...this.shown, [name]: payload }
      this.shownContents.set(name, content)
    }
    this.unreadPayloads.clear()
    return this.shown
  }
}

const isSame = (a: Content, b: Content): boolean =>
  a !== undefined && a.length === b?.length && a.every((value, index) => Object.is(value, b[index]))

const endOfMembers = /* @__PURE__ */ Symbol()

const contentOf = (payload: unknown): Content => {
  const content: Array<unknown> = []
  const add = (value: unknown): boolean => {
    if (typeof value !== "object" || value === null) return content.push(value) <= maxContentLength
    const members = membersOf(value)
    if (content.push(members === undefined ? value : localPrototypeOf(value)) > maxContentLength) return false
    for (const member of members ?? []) if (!add(member)) return false
    return add(endOfMembers)
  }
  return add(payload) ? content : undefined
}

/** Returns `undefined` for an object that may have private state, such as a Blob. Only its identity is compared. */
const membersOf = (value: object): Iterable<unknown> | undefined => {
  if (Array.isArray(value) || isMap(value) || isSet(value) || isUint8Array(value)) return value
  if (isDate(value)) return [value.getTime()]
  if (DateTime.isDateTime(value)) return [value.epochMilliseconds, DateTime.isZoned(value) && value.zone]
  if (Duration.isDuration(value)) return [value.value]
  const prototype = localPrototypeOf(value)
  return prototype === Object.prototype || prototype === null || isModel(value) ? fieldsOf(value) : undefined
}

function* fieldsOf(value: object): Iterable<unknown> {
  for (const key of Reflect.ownKeys(value)) yield* [key, Reflect.get(value, key)]
}
