/** Loads runs by their keys, in pages that take about `maxHeldLength` characters at most. */
import { Effect, Number } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { LoadedRun, Shortcuts } from "./Journal.ts"
import { dataLengthOf, maxHeldLength, runsPerPage } from "./runSize.ts"

export interface LoadOptions {
  /** Called after each page, to stop early. */
  readonly isDone?: (() => boolean) | undefined
  /**
   * With `false`, runs may lack their input, payload, store and results. A function gets such a run, and says whether
   * to load all of it. Default: `true`.
   */
  readonly withData?: boolean | ((run: LoadedRun) => boolean) | undefined
  /** Unless this is set, long lists in a run's store may be left out. */
  readonly withLists?: boolean | undefined
}

export type UsePage<E> = (runs: ReadonlyArray<LoadedRun>) => Effect.Effect<void, E>

export const keysOf = (runs: ReadonlyArray<LoadedRun>): ReadonlyArray<number> => runs.map(({ key }) => key)

/** `keys` must be in descending order, which the pages keep. Returns true if it stopped early. */
export const loadInPages = <E>(
  shortcuts: Shortcuts,
  keys: ReadonlyArray<number>,
  use: UsePage<E>,
  options: LoadOptions
): Effect.Effect<boolean, E | JournalUnavailable> =>
  Effect.gen(function* () {
    const { isDone, withData = true } = options
    if (withData === true) return yield* loadWithData(shortcuts, keys, use, options)
    for (let remaining = keys; remaining.length > 0;) {
      if (isDone?.()) return true
      const page = yield* shortcuts.loadWithoutData(remaining)
      remaining = page.remaining
      const incomplete = new Set(withData === false ? [] : keysOf(page.runs.filter(withData)))
      let others = page.runs.filter(({ key }) => !incomplete.has(key))
      const useInOrder: UsePage<E> = (reloaded) => {
        const newer = others.filter(({ key }) => key > (reloaded.at(-1)?.key ?? Infinity))
        others = others.slice(newer.length)
        return use([...newer, ...reloaded].sort((a, b) => b.key - a.key))
      }
      if (yield* loadWithData(shortcuts, [...incomplete], useInOrder, options)) return true
      if (others.length > 0) yield* use(others)
    }
    return false
  })

const loadWithData = <E>(
  shortcuts: Shortcuts,
  keys: ReadonlyArray<number>,
  use: UsePage<E>,
  { isDone, withLists = false }: LoadOptions
): Effect.Effect<boolean, E | JournalUnavailable> =>
  Effect.gen(function* () {
    const runsPerRead = yield* chooseRunsPerRead(shortcuts, keys, withLists)
    for (let next = 0; next < keys.length;) {
      if (isDone?.()) return true
      const page: Array<LoadedRun> = []
      for (
        let length = 0;
        next < keys.length && page.length < runsPerPage && length < maxHeldLength;
        next += runsPerRead
      ) {
        const runs = yield* shortcuts.loadRuns(keys.slice(next, next + runsPerRead), !withLists)
        page.push(...runs)
        length += Number.sumAll(runs.map(dataLengthOf))
      }
      yield* use(page)
    }
    return false
  })

const [smallRunsPerRead, largeRunsPerRead] = [500, 4]

/** Runs are read one by one, unless each read costs a round trip and several runs are known to fit on a page. */
const chooseRunsPerRead = (
  { areSmall }: Shortcuts,
  keys: ReadonlyArray<number>,
  withLists: boolean
): Effect.Effect<number, JournalUnavailable> =>
  Effect.gen(function* () {
    if (areSmall === undefined || keys.length < 2) return 1
    // `areSmall` does not weigh long lists.
    for (const count of withLists ? [largeRunsPerRead] : [smallRunsPerRead, runsPerPage, largeRunsPerRead])
      if (yield* areSmall(keys, Math.floor(maxHeldLength / count))) return count
    return 1
  })
