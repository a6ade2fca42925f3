/** Keeps one cell's workload open at both sizes, and times one round of it whenever it is asked to. */
import { Effect, Exit, References, Scope } from "effect"
import { cpuNanos } from "../harness.ts"
import { serverNanos } from "../serverTime.ts"
import { type Cell, features } from "./cells.ts"
import { serve } from "./drivers/serve.ts"
import type { Round, Setting } from "./Feature.ts"
import { openRows, type Site, storageFor } from "./storage.ts"

export type Command = { readonly open: Cell; readonly site: Site } | "round" | "close"

/** CPU microseconds per unit: at the ordinary size, at ten times that, and at ten times that without Sluice. */
export type Figures = Partial<Record<"byHand", number>> & Record<"small" | "large", number>

export type Answer = Figures | { readonly error: string }

const openCell = Effect.fnUntraced(function* ({ feature, journal, size, via }: Cell, site: Site) {
  const { byHand, open } = features[feature]!
  const nanos = () => cpuNanos() + (journal === "postgres" ? serverNanos(site.postgres!.pid) : 0)
  let spentNanos = 0
  const timed: Setting["timed"] = (work) =>
    Effect.suspend(() => {
      const before = nanos()
      return Effect.tap(work, () => Effect.sync(() => (spentNanos = nanos() - before)))
    })
  const microsPerUnit = (round: Round, units: number) =>
    Effect.map(Effect.scoped(round), () => spentNanos / 1000 / units)
  const openAt = (size: number) => {
    const storage = storageFor(journal, site)
    const setting = { size, storage, via, timed, serve: serve(storage, via) }
    return Effect.map(open(setting), (round) => microsPerUnit(round, size))
  }
  const [small, large] = [yield* openAt(size), yield* openAt(10 * size)]
  const withoutSluice = byHand && timed(byHand(10 * size, yield* openRows(storageFor(journal, site))))
  // This warms up the JIT compiler. If the first round is still slow, the median discards it.
  yield* small
  return Effect.all({ large, small, ...(withoutSluice && { byHand: microsPerUnit(withoutSluice, 10 * size) }) })
})

const noFigures: Figures = { small: 0, large: 0 }
let scope = Scope.makeUnsafe()
let round: Effect.Effect<Figures, unknown> = Effect.succeed(noFigures)

const effectOf = Effect.fnUntraced(function* (command: Command) {
  if (command === "round") return yield* round
  yield* Scope.close(scope, Exit.void)
  scope = Scope.makeUnsafe()
  if (command !== "close") round = yield* Scope.provide(openCell(command.open, command.site), scope)
  return noFigures
})

export const perform = (command: Command): Promise<Answer> =>
  effectOf(command)
    .pipe(Effect.timeout("2 minutes"), Effect.provideService(References.MinimumLogLevel, "None"), Effect.runPromise)
    .catch((error) => ({ error: String(error) }))
