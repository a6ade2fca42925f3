/** A function whose answer is needed immediately must not return a Promise, which would count as true or as `{}`. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Guard from "sluice/guard"
import { open } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import * as Testing from "sluice/testing"
import {
  begin,
  beginDurable,
  DurableOrder,
  done,
  durableOrder,
  durableWaiting,
  Order,
  order,
  pay
} from "./optionCases.ts"

// Each function is cast to `never`, which stands for JavaScript.
type Use = (answer: never) => Effect.Effect<unknown, unknown>

const declined = Order.task("Pay", ({ to }) => Effect.as(Effect.fail("declined"), to.Done()))
// The cast is safe because the guards' services are provided, and no handler needs others.
const running = (Pay: object) => Effect.provide(Order.implement({ Pay: Pay as typeof done }).run(), Guard.layer())
const Undone = begin().state("Pay", Schema.Void, ["Done"]).exit("Done", Schema.Void, { rollback: true }).start("Pay")
const Tagged = beginDurable().tag("shop", Schema.String).state("Pay", Schema.Void, ["Done"]).exit("Done").start("Pay")
const rate = { limit: 9, window: 5 }
const one = () => 1

const uses: Readonly<Record<string, Use>> = {
  "`while`": (f) => running(declined.retry({ times: 2, while: f })),
  "`while` beside a computed delay": (f) => running(declined.retry({ times: 2, delay: () => 0, while: f })),
  "`until`": (f) => running(declined.retry({ times: 2, until: f })),
  "`while` of a branch": (f) =>
    running(
      Order.split("Pay", { card: () => Effect.fail("declined") })
        .policy({ card: (branch) => branch.retry({ times: 2, while: f }) })
        .join(Join.all, done)
    ),
  // A rollback reports the defect of an undo as `CompensationFailed`.
  "`while` of an undo": (f) =>
    Undone.implement({
      Pay: Undone.task("Pay", ({ to }) => to.Done()).undo(() => Effect.fail("declined"), {
        retry: { times: 2, while: f as () => boolean }
      })
    })
      .run()
      .pipe(Effect.orDie),

  "`until` of a join": (f) =>
    running(Order.split("Pay", { one, slow: () => Effect.never }).join(Join.allSettled({ until: f }), done)),
  "the filter of a branch": (f) => {
    const Pay = Order.split("Pay", { go: Workflow.signal("Go", f) }).join(Join.all, done)
    const run = Testing.run(Order.implement({ Pay }), undefined, { signals: [{ at: 1, signal: "Go" }] })
    return Effect.flatMap(run, ({ exit }) => exit ?? Effect.void)
  },
  "an item's `name`": (f) =>
    running(
      Order.forEach("Pay", () => [1], one, { name: f }).join(Join.allSettled, ({ results, to }) =>
        results ? to.Done() : to.Done()
      )
    ),
  "a child's input": (f) =>
    Effect.provide(
      running(Order.split("Pay", { child: Workflow.call(Order, f) }).join(Join.all, done)),
      Workflow.layer(order)
    ),
  "`classify`": (f) => running(declined.guard(Guard.circuitBreaker({ key: "k", classify: f }))),
  "a circuit breaker's `key`": (f) => running(pay.guard(Guard.circuitBreaker({ key: f }))),
  "a rate limiter's `key`": (f) => running(pay.guard(Guard.rateLimiter({ key: f, ...rate }))),
  "the options of a shared rate": (f) => running(pay.guard(Guard.sharedRate("mail", f))),
  "`tags`": (f) =>
    Effect.provide(
      Durable.start(Tagged, undefined),
      Layer.provide(Durable.client(Tagged, { tags: f }), MemoryJournal.layer)
    ),
  "a job's `input`": (f) => {
    const Jobs = Scheduler.define("Jobs", { bill: Scheduler.job(Order, { input: f } as {}) })
    const triggered = Effect.flatMap(Jobs.trigger("bill"), (run) => Effect.flatten(run.await))
    return Effect.provide(triggered, Layer.provide(Jobs.layer(), Workflow.layer(order)))
  }
}

describe.for(Object.entries(uses))("%s", ([, use]) => {
  it("is rejected at definition time if it is an async function", () => {
    expect(() => use((async () => false) as never)).toThrow("is async, but nothing waits for its Promise")
  })

  it("causes a defect if it returns a Promise, even a rejected one", async () => {
    const exit = await Effect.runPromiseExit(use((() => Promise.reject(new Error("late"))) as never))
    expect(Exit.isFailure(exit) && Cause.hasDies(exit.cause) && Cause.pretty(exit.cause)).toMatch(
      /Promise|synchronously/
    )
  })
})

describe.for([
  ["an async function", async () => ({})],
  ["a function that returns a Promise", () => Promise.resolve({})]
] as const)("%s", ([, answering]) => {
  const answer = answering as never
  const message = "is async, but nothing waits for its Promise"
  const Settings = Schema.Struct({ note: Schema.optionalKey(Schema.String) })

  it("cannot update the store", async () => {
    const Cart = begin()
      .store({ cart: Settings }, { cart: {} })
      .state("Pay", Schema.Void, ["Done"])
      .exit("Done")
      .start("Pay")
    const cart = Cart.implement({ Pay: ({ store, to }) => Effect.as(store.update("cart", answer), to.Done()) })
    await expect(Effect.runPromise(cart.run())).rejects.toThrow(message)
  })

  it("cannot name the operator of a request", async () => {
    await using runs = await open(durableWaiting, {
      journal: MemoryJournal.layer,
      logger: { ...console, error: () => {} }
    })
    await runs.start(undefined, { id: "o" })
    const handler = runs.handler({ api: "/orders", endpoints: ["cancel"], operator: answer })
    const response = await handler(new Request("http://localhost/orders/o/cancel", { method: "POST" }))
    expect(response.status).toBe(500)
    expect(await runs.actions("o")).toEqual([])
  })

  it("cannot be the invariant of a search", async () => {
    const exploring = Testing.explore(durableOrder, undefined, { world: Testing.world({}), invariant: answer })
    await expect(Effect.runPromise(exploring)).rejects.toThrow(message)
  })

  it("cannot encode what a journal stores", async () => {
    const directory = mkdtempSync(join(tmpdir(), "sluice-codec-"))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const starting = async () => {
      const codec = { encode: answer, decode: String }
      await using runs = await open.client(DurableOrder, {
        journal: SqliteJournal.layer({ filename: join(directory, "runs.db"), codec })
      })
      await runs.start()
    }
    await expect(starting()).rejects.toThrow(message)
  })

  it("cannot migrate a run's input, which would become an empty object", async () => {
    const declare = (version: number) =>
      beginDurable({ version }).state("Pay", Settings, ["Done"]).exit("Done").start("Pay")
    const [Old, New] = [declare(1), declare(2)]
    const migrate = () => [Durable.migrate(Old, New as never, { input: answer } as never)] as never
    const journal = Layer.succeedContext(await Effect.runPromise(Effect.scoped(Layer.build(MemoryJournal.layer))))
    await using old = await open.client(Old, { journal })
    await old.start({ note: "gift" }, { id: "o" })
    const migrating = async () => {
      await using runs = await open(New.implement({ Pay: ({ to }) => to.Done() }), { journal, migrations: migrate() })
      await runs.wait("o", { unlessBlocked: true })
    }
    await expect(migrating()).rejects.toThrow(message)
  })
})
