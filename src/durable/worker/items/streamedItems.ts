/**
 * Stores the items of a Stream or iterator one by one, because such a source may never end.
 *
 * A later attempt runs the stored items first, reopens the source, and skips the items that it already has. But a stored
 * item waits for its namesake from the source if its value is outdated, or if the source uses the store. Such a source
 * has to redo its changes in their original order, and may return objects that the items look for with `===`.
 */

import { Cause, Duration, Effect, Fiber, Function, Option, Predicate, Stream } from "effect"
import { isAlike } from "../../../core/base/isAlike.ts"
import type { NamedItem } from "../../../core/engine/model/work.ts"
import { type Branch, type BranchSource, StreamSource } from "../../../core/engine/split/branchSources.ts"
import type { ListAttempt, UnlistedItems } from "./ListAttempt.ts"

/** A queue never repeats an item, so stored items stop waiting for their namesakes if the source is this quiet. */
const maxSilence = Duration.seconds(10)

type Items<A> = Stream.Stream<A, unknown, unknown>

/** Converts either kind of source to a lazy stream of branches. */
const toStream = (source: BranchSource | StreamSource): Items<Branch> => {
  if (source instanceof StreamSource) return Stream.mapEffect(source.items, () => Effect.sync(() => source.take()))
  const next = Effect.sync(() => {
    const branch = source.next()
    return branch && ([branch, undefined] as const)
  })
  return Stream.ensuring(
    Stream.unfold(undefined, () => next),
    Effect.sync(() => source.close())
  )
}

export const storeItemByItem = (
  attempt: ListAttempt,
  source: BranchSource | StreamSource,
  older: UnlistedItems | undefined
): StreamSource => {
  const { list, outdated, stored } = attempt
  const restored = older?.takeRestorable() ?? []
  if (restored.length > 0) attempt.store(restored)
  const wasComplete = stored.isComplete
  const names = stored.entries.map(({ name }) => name)
  const waiting = new Set(stored.usesStore ? names : outdated)
  const started = new Set(names.filter((name) => !waiting.has(name)))
  const branchOf = (name: string, item = attempt.valueOf(stored.find(name)!)) =>
    attempt.branchOf(stored.find(name)!, item)
  const firstBranches = [...started].map((name) => branchOf(name))

  const start = (name: string, item?: unknown): Branch => {
    waiting.delete(name)
    started.add(name)
    return branchOf(name, item)
  }
  /** The branch waits for the write, rather than the source, so that concurrent items share a commit. */
  const storeAndStart = (item: NamedItem): Branch => {
    attempt.store([item])
    return { ...start(item.named.name, item.label.item), whenStored: attempt.writeBeforeItems }
  }
  const startWaiting = (): Array<Branch> => {
    attempt.endRefresh()
    return [...waiting].map((name) => start(name))
  }
  const onItem = (item: Branch): ReadonlyArray<Branch> => {
    if (source instanceof StreamSource) source.markStarted(item)
    if (source.size === undefined && !list.hasName && Predicate.isObjectKeyword(item.label.item))
      throw missingName(attempt)
    const named = older?.rename(item) ?? item
    const name = attempt.storedNameOf(item) ?? stored.find(named.named.name)?.name
    if (name === undefined) {
      if (outdated.size > 0) attempt.blockIfMigrationHidesItem()
      if (wasComplete) return []
      older?.checkNew(named)
      outdated.clear()
      return [...startWaiting(), storeAndStart({ ...named, label: { ...item.label, index: stored.entries.length } })]
    }
    if (started.has(name)) return []
    if (outdated.delete(name)) return [storeAndStart(attempt.asReplacementOf(name, item))]
    const isSame = isAlike(attempt.valueOf(stored.find(name)!), item.label.item, Function.constTrue)
    return [start(name, isSame ? item.label.item : undefined)]
  }
  const onEnd = (): Items<Branch> => {
    older?.checkEnd()
    if (!stored.isComplete) attempt.store([], { isComplete: true })
    // A concurrent attempt of a guard may have stored items that this attempt's source has not returned.
    for (const { name } of stored.entries) if (!started.has(name)) waiting.add(name)
    return Stream.fromIterableEffect(Effect.as(attempt.write ?? Effect.void, startWaiting()))
  }

  const items = toStream(source)
  const isDone = () => wasComplete && !stored.usesStore && waiting.size === 0
  const later =
    waiting.size === 0
      ? Stream.flatMap(items, (item) => Stream.fromIterable(onItem(item)))
      : Stream.flatMap(
          withSilences(items, () => waiting.size > 0, isDone),
          (item) => Stream.fromIterable(Option.match(item, { onNone: startWaiting, onSome: onItem }))
        )
  const all = Stream.suspend(() => Stream.fromIterable(firstBranches)).pipe(
    Stream.concat(later),
    Stream.concat(Stream.suspend(onEnd))
  )
  const readAhead = () =>
    source.takeRemaining().filter((item) => !wasComplete && attempt.storedNameOf(item) === undefined)
  return new StoredStreamSource(all, firstBranches, readAhead)
}

/** Emits `None` whenever `items` has been quiet for `maxSilence` while `isWaiting`. Stops reading once `isDone`. */
const withSilences = <A>(items: Items<A>, isWaiting: () => boolean, isDone: () => boolean): Items<Option.Option<A>> =>
  Stream.transformPull(items, (pull, scope) =>
    Effect.sync(() => {
      let reading: Fiber.Fiber<readonly [A, ...Array<A>], unknown> | undefined
      return Effect.gen(function* () {
        if (isDone()) return yield* Cause.done()
        // A timeout must not interrupt the read itself, because that could lose an item.
        reading ??= yield* Effect.forkIn(pull, scope, { startImmediately: true })
        const read = Fiber.join(reading)
        const chunk = yield* isWaiting() ? Effect.timeoutOption(read, maxSilence) : Effect.asSome(read)
        if (Option.isNone(chunk)) return [Option.none<A>()] as const
        reading = undefined
        const [first, ...rest] = chunk.value
        return [Option.some(first), ...rest.map(Option.some)] as const
      })
    })
  )

const missingName = ({ list: { visit } }: ListAttempt): Error =>
  new TypeError(
    `State '${visit.node.name}' of workflow '${visit.runtime.workflow}' reads objects from a Stream or iterator, which a restart reopens: add { name: ({ item }) => item.id }`
  )

export class StoredStreamSource extends StreamSource {
  /** The stored items, which are emitted first. They may be reordered until the stream starts. */
  readonly earlierItems: Array<Branch>
  private readonly takeReadAhead: () => ReadonlyArray<Branch>

  constructor(all: Items<Branch>, earlierItems: Array<Branch>, takeReadAhead: () => ReadonlyArray<Branch>) {
    // The cast is safe because this stream's elements are already branches.
    super(all, (branch) => branch as Branch)
    this.earlierItems = earlierItems
    this.takeReadAhead = takeReadAhead
  }

  /** Includes the items that the source has read, but has not passed on. */
  override takeRemaining(): ReadonlyArray<Branch> {
    return [...super.takeRemaining(), ...this.takeReadAhead()]
  }
}
