/** Whatever is retried, raced, undone or restarted, a total equals the work that is in effect. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Random } from "effect"
import type { Types } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, playWith } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"
import { numberOf, seeds } from "../../../support/seeds.ts"
import { shareOf } from "../../../support/shares.ts"
import { Bill, BillInMemory, fallbackFor, generate, type Plan, tips, workflowOf } from "./totals.ts"

type Where = "in memory" | "in a journal" | "with restarts"

interface InMemory {
  fork(): Effect.Effect<Types.RunHandle<typeof Bill, unknown>>
}

interface Ending {
  /** The amounts that the join, the task or its catch has reported. */
  readonly counted: ReadonlyArray<number>
  readonly lines: ReadonlyArray<number>
  readonly total: number | undefined
}

const ascending = (amounts: Iterable<number> = []) => [...amounts].sort((a, b) => a - b)

const endingOf = (plan: Plan, where: Where) =>
  playWith(Durable.client(Bill))(function* ({ memory }) {
    const workflow = workflowOf(
      where === "in memory" ? BillInMemory : Bill,
      plan,
      Effect.runPromiseWith(yield* Effect.context<never>())
    )
    // The test clock does not wait for Promises, and would otherwise jump to the run's timeout.
    if (plan.isAsync) yield* Effect.forkScoped(Effect.repeat(Effect.sleep(1000), { times: 300 }))
    const sendTips = <E, R>(send: (tip: number) => Effect.Effect<unknown, E, R>) =>
      Effect.forkScoped(Effect.forEach(tips, (tip, n) => Effect.delay(send(tip), plan.tipPauses[n]!)))
    if (where === "in memory") {
      // The cast is sound because the definition is not durable here.
      const run = yield* (workflow as unknown as InMemory).fork()
      yield* sendTips((tip) => run.signal("Tip", tip))
      const { payload } = yield* Fiber.join(run.fiber)
      const { lines, total } = (yield* run.snapshot).store
      return { counted: ascending(payload), lines: ascending(lines), total } satisfies Ending
    }
    const workers = Durable.layer(workflow, abruptly)
    const kill = plan.restart === "a kill" ? yield* keepUp(memory, workers) : undefined
    let shutDown = kill ? Effect.void : yield* boot(workers)
    const id = yield* Durable.start(Bill, undefined)
    yield* sendTips((tip) => Bill.signal(id, "Tip", tip))
    for (const pause of where === "with restarts" ? plan.restartPauses : []) {
      yield* Effect.andThen(Effect.sleep(pause), shutDown)
      if (kill) kill()
      else shutDown = yield* boot(workers)
    }
    const { payload } = yield* Durable.wait(Bill, id)
    const { lines, total } = (yield* Durable.get(Bill, id)).store
    return { counted: ascending(payload), lines: ascending(lines), total } satisfies Ending
  })

/** Returns the lines that the store must have, and those that it may have besides. */
const linesInEffect = (plan: Plan, where: Where, { counted }: Ending) => {
  const { charges, shape, undo } = plan
  const isSingle = shape !== "all items" && shape !== "a race"
  const amounts = charges.slice(0, isSingle ? 1 : undefined).map(({ amount }) => amount)
  // Without an undo, the last attempt's changes stay even if it has failed. A race may stop a loser before it has any.
  const uncounted = undo === "none" ? amounts.filter((amount) => !counted.includes(amount)) : []
  // No undo covers a catch, so the changes of one that has lost a race stay too.
  const fallbacks = amounts.map(fallbackFor).filter((amount) => !counted.includes(amount))
  // A rare case: after a restart, a guard's second attempt at a join may go straight to a catch of its first.
  const maySkipWork = where === "with restarts" && plan.repeatedBy === "a guard" && plan.joinFailsOnce && plan.hasCatch
  if (maySkipWork && shape === "all items") return { required: [...counted, ...tips], optional: uncounted }
  return shape === "a race"
    ? { required: [...counted, ...tips], optional: [...uncounted, ...fallbacks] }
    : { required: [...counted, ...tips, ...uncounted], optional: [] }
}

const cases = seeds.flatMap((seed) => Array.from({ length: numberOf("SLUICE_CASES") ?? 100 }, (_, n) => seed + n))

it.live.each(shareOf(cases))("a total equals the work that is in effect (seed %i)", (seed) =>
  Effect.gen(function* () {
    const plan = yield* Random.withSeed(generate, seed)
    const endings = new Map<Where, Ending>()
    for (const where of ["in memory", "in a journal", "with restarts"] as const) {
      const ending = yield* endingOf(plan, where)
      const { optional, required } = linesInEffect(plan, where, ending)
      const expected = ascending([...required, ...optional.filter((amount) => ending.lines.includes(amount))])
      const total = expected.reduce((sum, amount) => sum + amount, 0)
      expect({ lines: ending.lines, total: ending.total }, `${where}: ${JSON.stringify(plan)}`).toEqual({
        lines: expected,
        total
      })
      endings.set(where, ending)
    }
    // A journal that reuses a loser's stored result may have another winner, and so may branches that end together.
    if (plan.shape !== "a race")
      expect(endings.get("in a journal"), JSON.stringify(plan)).toEqual(endings.get("in memory"))
  })
)
