/** Lists that take several calls. The platform passes at most 32 MiB in one, and an object has little memory. */
import { Effect, Predicate } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Batch, Batches, Journal, LoadedRun, Step, Visit } from "../../journal/Journal.ts"

type Arguments = ReadonlyArray<unknown>

/** Position after an item, by method. Each of these methods takes a position as its second argument, and a limit as its third. */
const positions: Readonly<Record<string, (last: never) => unknown>> = {
  list: ({ key }: LoadedRun) => key,
  visits: ({ seq }: Visit) => seq + 1,
  toUndo: ({ n, seq }: Step) => ({ n, seq })
}

export const hasPages = (method: string): boolean => Object.hasOwn(positions, method)

/** Returns the arguments that ask for the rest of a list after its first items. */
export const restOf = (method: string, given: Arguments, items: ReadonlyArray<unknown>): Arguments =>
  // The items are results of this method.
  items.length === 0
    ? given
    : given.with(1, positions[method]!(items.at(-1) as never)).with(2, Number(given[2]) - items.length)

/** Size of a page, in characters. Each may take two bytes. */
const pageSize = 8_000_000

/** Number of items that are read at once. A run may have several megabytes. */
const readAtOnce = 16

/** Reads as much of a list as fits a page, and at least one item. */
export const firstPage = Effect.fnUntraced(function* (
  method: string,
  given: Arguments,
  execute: (...given: Arguments) => Effect.Effect<unknown, unknown>
): Effect.fn.Return<{ readonly value: unknown; readonly hasMore?: true }, unknown> {
  const value: Array<unknown> = []
  for (let size = 0; ; ) {
    const rest = restOf(method, given, value)
    const limit = Number(rest[2])
    // Each method with pages returns a list.
    const items = (yield* execute(...rest.with(2, Math.min(limit, readAtOnce)))) as ReadonlyArray<unknown>
    for (const item of items) {
      size += sizeOf(item)
      if (size > pageSize && value.length > 0) return { value, hasMore: true }
      value.push(item)
    }
    if (items.length < readAtOnce || items.length >= limit) return { value }
  }
})

/** Reads as many batches as fit a page, and at least one. A stream may have no end, so the reader itself asks for the rest. */
export const firstBatches = Effect.fnUntraced(function* (
  read: NonNullable<Journal["batches"]>,
  ...[run, first, from, limit]: Parameters<typeof read>
): Effect.fn.Return<Batches, JournalUnavailable> {
  const batches: Array<Batch> = []
  while (true) {
    const count = Math.min(readAtOnce, limit - batches.length)
    const { batches: more, status } = yield* read(run, batches.at(-1)?.next ?? first, from, count)
    for (const batch of more) {
      if (batches.length > 0 && sizeOf(batches) + sizeOf(batch) > pageSize) return { batches, status, hasMore: true }
      batches.push(batch)
    }
    if (more.length < count || batches.length >= limit) return { batches, status }
  }
})

const sizeOf = (data: unknown): number => {
  if (typeof data === "string") return data.length
  if (!Predicate.isObjectOrArray(data)) return 8
  return Object.entries(data).reduce((sum, [name, part]) => sum + name.length + sizeOf(part), 0)
}
