/**
 * Provides the `events` of an in-memory run's snapshots: a record that keeps its identity while the run only repeats
 * itself, as when it reports `{ percent: 0 }` once a second.
 */
import { Equal } from "effect"
import { deepCopy } from "../../base/deepCopy.ts"
import { tryOr } from "../../base/tryOr.ts"
import { isCopiedInstance } from "../../graph/storeChanges.ts"

type Events = Readonly<Record<string, unknown>>

export class KeptEventsView {
  private latest: Events = {}
  private shown: Events = this.latest
  /** A copy, because a handler may mutate a payload and then emit it again. */
  private shownContent: unknown = this.latest

  set(name: string, payload: unknown): void {
    this.latest = { ...this.latest, [name]: payload }
  }

  get current(): Events {
    if (this.latest === this.shown) return this.shown
    const content = tryOr(() => toComparable(this.latest), undefined)
    if (content !== undefined && Equal.equals(content, this.shownContent)) this.latest = this.shown
    else [this.shown, this.shownContent] = [this.latest, content]
    return this.shown
  }
}

/**
 * Copies plain data for `Equal.equals`. Objects that may have private state are replaced by a token of their identity,
 * because `Equal.equals` would consider any two Blobs equal.
 */
const toComparable = (value: unknown): unknown =>
  deepCopy(value, (instance) => {
    if (isCopiedInstance(instance)) return [tokenOf(instance.constructor), toComparable({ ...instance })]
    return Equal.isEqual(instance) ? instance : tokenOf(instance)
  })

const tokens = /* @__PURE__ */ new WeakMap<object, symbol>()

const tokenOf = (instance: object): symbol => {
  const token = tokens.get(instance) ?? Symbol()
  tokens.set(instance, token)
  return token
}
