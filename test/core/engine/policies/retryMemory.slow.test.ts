/**
 * An endless retry must run in constant memory. It would not if each error kept the one before it alive, which can happen
 * through the objects in an error's stack trace.
 */
import { setImmediate } from "node:timers/promises"
import { expect, it } from "@effect/vitest"
import { Effect, Latch, Layer, Logger, Schedule, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Memory from "sluice/durable/memory"
import type { Task } from "sluice/types"
import { untyped } from "../../../support/loose.ts"
import { heapInUse } from "../../../support/memory.ts"

class Link extends Workflow.define("Link").signal("Go").state("Dial", Schema.Void, ["Up"]).exit("Up").start("Dial") {}

class DurableLink extends Workflow.durable("Link", { timeout: Infinity })
  .signal("Go")
  .state("Dial", Schema.Void, ["Up"])
  .exit("Up")
  .start("Dial") {}

/** The handlers are the same for both definitions, so they get the types of one. */
const linkFor = (how: string) => (how === "with a journal" ? untyped<typeof Link>(DurableLink) : Link)

const fail = () => Effect.fail(new Error("refused"))
const failLater = () => Effect.flatMap(Effect.yieldNow, fail)
const reject = async ({ abortSignal }: { readonly abortSignal: AbortSignal }): Promise<never> => {
  await setImmediate(undefined, { signal: abortSignal })
  throw new Error("refused")
}
const rejectImmediately = async ({ abortSignal }: { readonly abortSignal: AbortSignal }): Promise<never> => {
  throw new Error(`refused: ${abortSignal.aborted}`)
}
const up = ({ to }: Pick<Workflow.Context<typeof Link, "Dial">, "to">) => to.Up()

const handlersOf = (Link: ReturnType<typeof linkFor>) => ({
  "a task": Link.task("Dial", fail),
  "a generator": Link.task("Dial", function* ({ abortSignal }) {
    yield* Effect.scoped(Effect.addFinalizer(() => Effect.succeed(abortSignal)))
    return yield* failLater()
  }),
  "an async task": Link.task("Dial", reject),
  "an async task that rejects immediately": Link.task("Dial", rejectImmediately),
  "an async task with an undo": Link.task("Dial", reject).undo(async () => {}),
  "a timeout": Link.task("Dial", () => Effect.never).timeout(1),
  "a guard": Link.task("Dial", reject).guard((work) => Effect.raceFirst(work, Effect.never)),
  "a catch": Link.task("Dial", fail).catch(reject),
  "an inner retry": Link.task("Dial", reject).retry({ times: 1 }),
  "a task with a signal handler": Link.task("Dial", reject).on({ Go: up }),
  "a wait": Link.wait("Dial", { Go: up }).after(1, reject),
  "a wait that times out": Link.wait("Dial", { Go: up }).timeout(1),
  "a poll": Link.poll("Dial", ({ pending }) => pending, { schedule: Schedule.recurs(1) }),
  "an async poll": Link.poll("Dial", reject, { schedule: Schedule.recurs(1), failures: 5 }),
  "a race": Link.split("Dial", { a: fail, b: failLater, c: reject }).join(Join.any, up),
  "a race that fails as its fiber starts": Link.split("Dial", { a: () => Effect.suspend(fail) }).join(Join.any, up),
  "a split that waits for a signal": Link.split("Dial", { a: Workflow.signal("Go"), b: failLater }).join(
    Join.atLeast(2),
    up
  ),
  "a split": Link.split("Dial", { a: fail, b: () => Effect.never }).join(Join.all, up),
  "a split that times out": Link.split("Dial", { a: () => Effect.never })
    .join(Join.all, up)
    .timeout(1),
  "a split with branch policies": Link.split("Dial", { a: () => Effect.never, b: reject })
    .policy({ a: (a) => a.timeout(1), b: (b) => b.retry({ times: 1 }) })
    .join(Join.any, up),
  "a join function": Link.split("Dial", { a: () => Effect.yieldNow }).join(Join.all, fail),
  "a quorum": Link.forEach("Dial", () => [1, 2], reject)
    .journal(Schema.Never)
    .join(Join.atLeast(1), up),
  // A durable join with undos cannot be retried.
  ...(Link !== linkFor("with a journal") && {
    "a quorum with undos": Link.forEach("Dial", () => [1, 2], reject)
      .undo(async () => {})
      .join(Join.atLeast(1), up)
  }),
  "a race without items": Link.forEach("Dial", (): Array<number> => [], fail).join(Join.any, up),
  "a stream of items": Link.forEach("Dial", () => Stream.make(1, 2), failLater).join(
    Join.allSettled({ failures: 1 }),
    up
  )
})

type Dial = Task<typeof Link, "Dial", "Up", object, never>
type Retry = { readonly while: (error: unknown) => Effect.Effect<boolean> }

const infallible = (Dial: Dial) => untyped<Workflow.Workflow<typeof Link, never, never>>(Link.implement({ Dial }))

/** The catch ends the run, which would otherwise be blocked. */
const runDurably = (Dial: Dial) => {
  const link = untyped<Workflow.Workflow<typeof DurableLink, never, never>>(
    linkFor("with a journal").implement({ Dial: Dial.catch(up) })
  )
  return Effect.provide(DurableLink.run(undefined), Layer.provide(Durable.layer(link), Memory.layer))
}

const retries: Record<string, (Dial: Dial, retry: Retry) => Effect.Effect<unknown, unknown>> = {
  "in memory": (Dial, retry) => Link.implement({ Dial: Dial.retry(retry) }).run(),
  "in a holding state": (Dial, retry) =>
    Link.implement({ Dial: Dial.retry(retry) }, { hold: { Dial: { until: [] } } }).run(),
  "with a journal": (Dial, retry) => runDurably(Dial.retry(retry)),
  "as a whole run": (Dial, retry) => Effect.retry(Link.implement({ Dial }).run(), retry),
  "as a whole run with its Layer": (Dial, retry) =>
    Effect.retry(Effect.provide(Link.run(undefined), Workflow.layer(infallible(Dial))), retry),
  "as a whole forked run": (Dial, retry) =>
    Effect.retry(
      Effect.scoped(Effect.flatMap(Link.implement({ Dial }).fork(), (run) => Effect.flatten(run.await))),
      retry
    )
}

const attempts = 8

/** Retries some work, and pauses after its last attempt until `finish` is called. Keeps only the last error. */
const startRetrying = async (name: string, run: (retry: Retry) => Effect.Effect<unknown, unknown>) => {
  const seen: { readonly errors: Array<WeakRef<object>>; last?: unknown } = { errors: [] }
  const [paused, resumed] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
  const record = (error: unknown) => {
    // A durable run that was parked replays its schedule with an earlier error.
    if (seen.errors.some((earlier) => earlier.deref() === error)) return Effect.succeed(true)
    seen.last = error
    return seen.errors.push(new WeakRef(Object(error))) < attempts
      ? Effect.succeed(true)
      : Effect.as(Effect.andThen(paused.open, resumed.await), false)
  }
  const ended = Effect.runPromiseExit(Effect.provide(run({ while: record }), Logger.layer([])))
  await Promise.race([Effect.runPromise(paused.await), ended])
  expect(seen.errors, name).toHaveLength(attempts)
  return {
    name,
    keepsMoreThan: (count: number) => seen.errors.slice(0, -count).some((error) => error.deref() !== undefined),
    finish: () => Promise.all([Effect.runPromise(resumed.open), ended])
  }
}

/** Names the work whose errors are still alive, apart from the last `count`. */
const findLeaks = async (
  all: ReadonlyArray<Awaited<ReturnType<typeof startRetrying>>>,
  count: number,
  collections = 20
): Promise<ReadonlyArray<string>> => {
  // A WeakRef keeps its target until the end of the task that used it.
  await setImmediate()
  heapInUse()
  const leaks = all.filter(({ keepsMoreThan }) => keepsMoreThan(count))
  // V8's optimizing compiler keeps the objects that it is looking at until it has finished.
  return leaks.length > 0 && collections > 0 ? findLeaks(leaks, count, collections - 1) : leaks.map(({ name }) => name)
}

it.each(Object.entries(retries))(
  "no kind of handler keeps earlier errors alive when it is retried %s",
  async (how, run) => {
    const all = await Promise.all(
      Object.entries(handlersOf(linkFor(how))).map(([name, handler]) =>
        startRetrying(name, (retry) => run(untyped<Dial>(handler), retry))
      )
    )
    const during = await findLeaks(all, 2)
    for (const { finish } of all) await finish()
    expect({ during, after: await findLeaks(all, 1) }).toEqual({ during: [], after: [] })
  }
)

it.each(Object.entries(retries))(
  "a branch and a join function that are retried %s see the previous error",
  async (how, run) => {
    const seen: Array<unknown> = []
    const look = () => Schedule.CurrentMetadata.useSync(({ input }) => seen.push(input))
    const Dial = linkFor(how)
      .split("Dial", { a: look })
      .join(Join.all, () => Effect.flatMap(look(), Effect.fail))
    await Effect.runPromiseExit(
      Effect.provide(run(untyped<Dial>(Dial), { while: () => Effect.succeed(seen.length < 6) }), Logger.layer([]))
    )
    expect(seen).toEqual([undefined, undefined, 2, 2, 4, 4])
  }
)
