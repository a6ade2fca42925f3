/**
 * Splits long query results across several RPC calls, because Cloudflare allows at most 32 MiB per call and a Durable
 * Object has little memory.
 */
import { Effect, Predicate } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Batch, Batches, Journal, LoadedRun, Part, Step, Visit } from "../../journal/Journal.ts"

type Arguments = ReadonlyArray<unknown>

/**
 * For each paginated method, computes the cursor that follows an item. All of these methods take the cursor as their
 * second argument and a limit as their third.
 */
const cursorAfter: Readonly<Record<string, (last: never) => unknown>> = {
  list: ({ key }: LoadedRun) => key,
  visits: ({ seq }: Visit) => seq + 1,
  toUndo: ({ n, seq }: Step) => ({ n, seq }),
  undos: ({ n, seq }: Part) => ({ n, seq })
}

export const isPaginated = (method: string): boolean => Object.hasOwn(cursorAfter, method)

export const nextPageArguments = (method: string, args: Arguments, items: ReadonlyArray<unknown>): Arguments =>
  // The cast is sound because `method` returned these items, so they have the type that its cursor function expects.
  items.length === 0
    ? args
    : args.with(1, cursorAfter[method]!(items.at(-1) as never)).with(2, Number(args[2]) - items.length)

/** A character can take two bytes, so this stays well below the 32 MiB limit of a call. */
const maxPageCharacters = 8_000_000

/** Kept small because a single run can be several megabytes. */
const itemsPerRead = 16

/** Reads as many items as fit in one page, but always at least one. */
export const readPage = Effect.fnUntraced(function* (
  method: string,
  args: Arguments,
  execute: (...args: Arguments) => Effect.Effect<unknown, unknown>
): Effect.fn.Return<{ readonly value: unknown; readonly hasMore?: true }, unknown> {
  const value: Array<unknown> = []
  for (let size = 0; ;) {
    const remainingArgs = nextPageArguments(method, args, value)
    const limit = Number(remainingArgs[2])
    // The cast is sound because every paginated method returns an array.
    const items = (yield* execute(...remainingArgs.with(2, Math.min(limit, itemsPerRead)))) as ReadonlyArray<unknown>
    for (const item of items) {
      size += estimateSize(item)
      if (size > maxPageCharacters && value.length > 0) return { value, hasMore: true }
      value.push(item)
    }
    if (items.length < itemsPerRead || items.length >= limit) return { value }
  }
})

/**
 * Reads as many batches of a run's events as fit in one page, but always at least one. A run may keep producing events
 * forever, so the caller decides whether to fetch another page.
 */
export const readBatchPage = Effect.fnUntraced(function* (
  read: Journal["batches"],
  ...[run, first, from, limit]: Parameters<typeof read>
): Effect.fn.Return<Batches, JournalUnavailable> {
  const batches: Array<Batch> = []
  while (true) {
    const count = Math.min(itemsPerRead, limit - batches.length)
    const { batches: nextBatches, status } = yield* read(run, batches.at(-1)?.next ?? first, from, count)
    for (const batch of nextBatches) {
      if (batches.length > 0 && estimateSize(batches) + estimateSize(batch) > maxPageCharacters)
        return { batches, status, hasMore: true }
      batches.push(batch)
    }
    if (nextBatches.length < count || batches.length >= limit) return { batches, status }
  }
})

const estimateSize = (data: unknown): number => {
  if (typeof data === "string") return data.length
  if (!Predicate.isObjectOrArray(data)) return 8
  return Object.entries(data).reduce((sum, [name, property]) => sum + name.length + estimateSize(property), 0)
}
