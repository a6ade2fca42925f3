/**
 * Resources belong to the whole step rather than to one attempt, as in `Effect.scoped(Effect.retry(…))`. Each example
 * below relies on that, and runs both in memory and with a journal.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Layer, Schedule, Schema, Semaphore } from "effect"
import { Join, Rejected, StateTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { inMemoryLayer } from "../../support/bothWays.ts"
import { passing } from "../../support/processes.ts"

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .failure(Schema.Union([Schema.String, StateTimeout, Rejected]))
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

type Log = Array<string>
type JobWorkflow = Workflow.Workflow<typeof Job, string | StateTimeout | Rejected, never>

const retry = { times: 3, delay: "10 millis" } as const

const resource = (log: Log, name: string) =>
  Effect.acquireRelease(
    Effect.sync(() => log.push(name)),
    (_, exit) => Effect.sync(() => log.push(`${name} released: ${exit._tag}`))
  )

/** Takes a lock in the first attempt only, so that nobody else can take it between two attempts. */
const lockOnce = Effect.fnUntraced(function* (log: Log, attempt: number) {
  if (attempt === 1) yield* resource(log, "lock")
  log.push(`attempt ${attempt}`)
  if (attempt === 1) yield* Effect.fail("down")
})
const underLock = ["lock", "attempt 1", "attempt 2", "lock released: Success"]

const programs: ReadonlyArray<readonly [name: string, expected: Log, make: (log: Log) => JobWorkflow]> = [
  [
    "a lock that a task acquires in its first attempt stays held through the retry",
    underLock,
    (log) =>
      Job.implement({
        Work: Job.task("Work", ({ attempt, to }) => Effect.as(lockOnce(log, attempt), to.Done())).retry(retry)
      })
  ],
  [
    "a lock that a branch acquires in its first attempt stays held through the retry",
    underLock,
    (log) =>
      Job.implement({
        Work: Job.forEach(
          "Work",
          () => [1],
          ({ attempt }) => lockOnce(log, attempt)
        )
          .policy((item) => item.retry(retry))
          .join(Join.all, ({ to }) => to.Done())
      })
  ],
  [
    "a lock stays held for the retry after the attempt that acquired it times out",
    underLock,
    (log) =>
      Job.implement({
        Work: Job.task("Work", ({ attempt, to }) =>
          Effect.as(
            Effect.catch(lockOnce(log, attempt), () => Effect.never),
            to.Done()
          )
        )
          .timeout(50)
          .retry(retry)
      })
  ],
  [
    "a fiber started with `forkScoped` in the first attempt keeps running until the last attempt ends",
    ["attempt 1", "attempt 2", "heartbeat ends"],
    (log) =>
      Job.implement({
        Work: Job.task("Work", function* ({ attempt, to }) {
          const heartbeat = Effect.onInterrupt(Effect.never, () => Effect.sync(() => log.push("heartbeat ends")))
          if (attempt === 1) yield* Effect.forkScoped(heartbeat, { startImmediately: true })
          log.push(`attempt ${attempt}`)
          return attempt === 1 ? yield* Effect.fail("down") : to.Done()
        }).retry(retry)
      })
  ],
  [
    "a `catch` handler runs before the failed task's resources are released, and they are released with success",
    ["transaction", "caught", "transaction released: Success"],
    (log) =>
      Job.implement({
        Work: Job.task("Work", () => Effect.andThen(resource(log, "transaction"), Effect.fail("down"))).catch(
          ({ to }) => {
            log.push("caught")
            return to.Done()
          }
        )
      })
  ],
  [
    "each call of a poll releases its resources before the next call starts",
    ["1", "1 released: Failure", "2", "2 released: Success"],
    (log) => {
      let calls = 0
      const Work = Job.poll(
        "Work",
        function* ({ to }) {
          yield* resource(log, `${++calls}`)
          return calls === 1 ? yield* Effect.fail("down") : to.Done()
        },
        { schedule: Schedule.spaced(10), failures: 1 }
      )
      return Job.implement({ Work: Work.catch(({ to }) => to.Done()) })
    }
  ],
  [
    "with `Effect.scoped`, each attempt releases its connection, so three attempts share a pool of one and commit once",
    ["debit", "credit"],
    (table) => {
      const pool = Semaphore.makeUnsafe(1)
      const transaction = Effect.acquireRelease(
        Effect.map(pool.take(1), (): Log => []),
        (rows, exit) => {
          if (Exit.isSuccess(exit)) table.push(...rows)
          return pool.release(1)
        }
      )
      const transfer = Effect.fnUntraced(function* (attempt: number) {
        const rows = yield* transaction
        rows.push("debit")
        if (attempt < 3) yield* Effect.fail("down")
        rows.push("credit")
      }, Effect.scoped)
      return Job.implement({
        Work: Job.task("Work", ({ attempt, to }) => Effect.as(transfer(attempt), to.Done())).retry(retry)
      })
    }
  ]
]

describe.each([
  ["in memory", (job: JobWorkflow) => Effect.provide(Job.run(), inMemoryLayer(job))],
  [
    "in a journal",
    (job: JobWorkflow) => Effect.provide(Job.run(), Layer.provide(Durable.layer(job), MemoryJournal.layer))
  ]
] as const)("a step's resources (where the run is kept: %s)", (_, run) => {
  it.live.each(programs)(
    "a step holds a resource until the scope that acquired the resource closes (rule: %s)",
    ([, expected, make]) =>
      Effect.gen(function* () {
        const log: Log = []
        yield* passing<unknown, unknown, never>(run(make(log)))
        expect(log).toEqual(expected)
      })
  )
})
