/**
 * Runs the programs of `docs/recipes.md` in virtual time. `asyncRecipes.slow.test.ts` has those that call `open`, and
 * `documentation.slow.test.ts` checks the types of all.
 */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Context, DateTime, type Duration, Effect, Fiber, Layer, Logger, Option, Result, Schema } from "effect"
import * as TestClock from "effect/testing/TestClock"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Testing from "sluice/testing"
import { peakOf } from "../support/rates.ts"
import { evaluateRecipe, recipesPage, type Untyped } from "./recipes.ts"

const recipe = (...args: Parameters<typeof evaluateRecipe>) => Effect.promise(() => evaluateRecipe(...args))

/** Untyped aliases of the library, because the evaluated programs have no types. */
const [durable, testing]: [Untyped, Untyped] = [Durable, Testing]
const test = (name: string, body: () => Generator<Untyped, void, Untyped>) =>
  // Each test provides the services that its recipe needs.
  it.effect(name, () => Effect.gen(body).pipe(Effect.provide(MemoryJournal.layer)) as Effect.Effect<void>)

/** Simulates a request. The plan "30" succeeds after 30 milliseconds, and "30!" fails after 30 milliseconds. */
const answer = (plan: string) => {
  const millis = Number.parseInt(plan, 10)
  return Effect.andThen(Effect.sleep(millis), plan.endsWith("!") ? Effect.fail("down") : Effect.succeed(millis))
}

function* ends(
  workflow: unknown,
  input: unknown,
  exit: string,
  payload: unknown,
  duration: Duration.Input
): Generator<Untyped> {
  testing.assertReport(yield* testing.run(workflow, input), { outcome: { _tag: exit, payload }, duration })
}

/** Runs `body` in a simulated process with the given Layer, and then stops the process. The journal is kept. */
const inProcess = (live: Layer.Layer<Untyped>, body: () => Generator<Untyped, void, Untyped>) =>
  Effect.provide(Effect.gen(body), live)

/** Moves the clock in steps, so that the runs can set their next timers. */
const pass = (steps: number, step: Duration.Input) => Effect.replicateEffect(TestClock.adjust(step), steps)

describe("the hedged request recipe", () => {
  // A "!" after a response time means that the request fails.
  it.effect.each([
    { plans: ["20"], exit: "Found", payload: 20, millis: 20, interrupted: 0 },
    { plans: ["500", "10"], exit: "Found", payload: 10, millis: 60, interrupted: 1 },
    { plans: ["5!", "10"], exit: "Found", payload: 10, millis: 60, interrupted: 0 },
    { plans: ["5!", "10!"], exit: "Unavailable", payload: undefined, millis: 60, interrupted: 0 },
    { plans: ["5000", "5000"], exit: "Unavailable", payload: undefined, millis: 1000, interrupted: 2 }
  ])(
    "the first successful response wins if it arrives before the timeout (response times in ms: $plans)",
    ({ exit, interrupted, millis, payload, plans }) =>
      Effect.gen(function* () {
        const keys: Array<string> = []
        let stopped = 0
        const read = (_: string, key: string) =>
          answer(plans[keys.push(key) - 1]!).pipe(
            Effect.map(String),
            Effect.onInterrupt(() => Effect.sync(() => void stopped++))
          )
        const { lookup } = yield* recipe("A hedged request", { read })
        yield* ends(lookup, "a", exit, payload?.toString(), millis)
        expect([keys.length, new Set(keys).size, stopped]).toEqual([plans.length, 1, interrupted])
      }) as Effect.Effect<void> // The recipe needs no service.
  )
})

test("the quorum recipe ends as soon as it has a majority, or can no longer get one", function* () {
  const { save } = yield* recipe("A quorum that fails early", { write: answer })
  yield* ends(save, { text: "a", replicas: ["10", "20", "900"] }, "Saved", ["10", "20"], 20)
  yield* ends(save, { text: "a", replicas: ["10!", "20!", "5", "900"] }, "NoQuorum", ["10!", "20!"], 20)
  yield* ends(save, { text: "a", replicas: ["10!", "20", "5000"] }, "NoQuorum", ["10!", "5000"], 1000)
})

test("the price comparison recipe returns the prices that arrived before its deadline, and names the late sources", function* () {
  const { compare } = yield* recipe("What came in time", { price: answer })
  yield* ends(compare, ["10", "20!", "199", "201"], "Offers", { prices: [10, 199], late: ["201"] }, 200)
  yield* ends(compare, ["10", "20"], "Offers", { prices: [10, 20], late: [] }, 20)
  yield* ends(compare, ["10!", "300"], "NoOffer", undefined, 200)
})

test("the fallback recipe uses its cache only if the main service fails or times out", function* () {
  const fromCache = (plan: string) => (plan === "30!" ? Effect.fail("missing") : Effect.succeed(1))
  const { rate } = yield* recipe("A fallback", { fromBank: answer, fromCache })
  yield* ends(rate, "10", "Fresh", 10, 10)
  yield* ends(rate, "20!", "Stale", 1, 20)
  yield* ends(rate, "500", "Stale", 1, 100)
  yield* ends(rate, "30!", "Unknown", undefined, 30)
})

test("the circuit breaker recipe stops sending requests after three failures", function* () {
  let requests = 0
  const { ask } = yield* recipe("A circuit breaker", { fetch: () => Promise.reject(new Error(`down ${++requests}`)) })
  for (let call = 0; call < 5; call++)
    expect(yield* Effect.promise(() => ask("https://carrier.test"))).toMatchObject({ _tag: "Unknown" })
  expect(requests).toBe(3)
})

describe("the long step recipe", () => {
  /** Replaces `pg_dump` with Node, so that the run's input is a script. Each script prints its process id first. */
  const dump = (script: string, scenario: (it: Untyped) => Generator<Untyped, void, Untyped>, stall = "5 minutes") =>
    Effect.gen(function* () {
      const archives = new Map<string, string>()
      const pids: Array<number> = []
      const append = (key: string, chunk: Uint8Array) =>
        Effect.sync(() => {
          if (!archives.has(key)) pids.push(Number.parseInt(String(chunk), 10))
          archives.set(key, (archives.get(key) ?? "") + chunk)
        })
      const remove = (key: string) => Effect.sync(() => void archives.delete(key))
      const { Backup, live } = yield* recipe("A long step", { append, remove }, (section) =>
        section
          .replace('"pg_dump", ["--dbname"', 'process.execPath, ["-e"')
          .replace('"5 minutes"', `"${stall}"`)
          .replace("times: 3", "times: 1")
          .replace(/"(5|10) seconds"/g, '"50 millis"')
      )
      const until = (isDone: (run: Untyped) => unknown) =>
        Effect.repeat(Effect.delay(durable.get(Backup, "b"), 10), { until: (run) => Boolean(isDone(run)) })
      const workUntil = (isDone: (run: Untyped) => unknown) => Effect.provide(until(isDone), live as Layer.Layer<never>)
      const isAlive = (pid: number) => Result.isSuccess(Result.try(() => process.kill(pid, 0)))
      const running = () => pids.filter(isAlive)
      yield* inProcess(durable.client(Backup), function* () {
        yield* durable.start(Backup, `console.log(process.pid); ${script}`, { id: "b" })
        yield* scenario({ Backup, archives, live, pids, running, until, workUntil })
      })
      expect(running()).toEqual([])
      // The scenario provides the services that the recipe needs.
    }).pipe(Effect.provide([MemoryJournal.layer, Logger.layer([])])) as Effect.Effect<void>
  const hang = "setInterval(() => {}, 1000)"

  it.live("stores the output, and reports its size", () =>
    dump("setTimeout(() => console.log('rows'), 50)", function* ({ archives, workUntil }) {
      const run = yield* workUntil(({ status }: Untyped) => status === "done")
      expect(archives.get(run.outcome.payload)).toMatch(/^\d+\nrows\n$/)
      expect(run.events.Progress).toBe(archives.get(run.outcome.payload).length)
    })
  )

  it.live.each([
    ["fails", "process.exitCode = 1", "5 minutes", "pg_dump has failed"],
    ["stalls", hang, "1 second", "TimeoutError"]
  ] as const)("blocks the run if the program %s in every attempt", ([, script, stall, reason]) =>
    dump(
      script,
      function* ({ workUntil }) {
        expect((yield* workUntil(({ status }: Untyped) => status === "blocked")).reason).toContain(reason)
      },
      stall
    )
  )

  it.live("ends the program at a shutdown, starts it again, and ends it at a cancellation", () =>
    dump(hang, function* ({ archives, Backup, live, pids, running, until, workUntil }) {
      yield* workUntil(({ events }: Untyped) => events?.Progress)
      expect([pids.length, running()]).toEqual([1, []])
      yield* inProcess(live, function* () {
        yield* until(() => pids.length === 2)
        yield* durable.cancel(Backup, "b")
        yield* until(({ status }: Untyped) => status === "cancelled")
        expect([archives.size, running()]).toEqual([0, []])
      })
    })
  )
})

test("in the tenant recipe, each run sees its own request's user, not the first one's", function* () {
  const { makeTenants, Order, User } = yield* recipe("A Layer for each tenant", {})
  const tenants = yield* makeTenants
  yield* tenants.contextEffect("north").pipe(Effect.provideService(User, "Ada"))
  const request = Order.run().pipe(Effect.provide(tenants.get("north")), Effect.provideService(User, "Bob"))
  expect((yield* request).payload).toBe("Bob at north")
})

test("the bounded fan-out recipe runs four items at a time, and gives up at the third failure", function* () {
  const started: Array<string> = []
  const upload = (file: string) =>
    Effect.andThen(
      Effect.sync(() => started.push(file)),
      answer(file)
    )
  const { publish } = yield* recipe("A bounded fan-out", { upload })
  yield* ends(publish, Array(12).fill("100"), "Published", { failed: [] }, 300)
  yield* ends(publish, Array(5).fill("100"), "Published", { failed: [] }, 200)
  yield* ends(publish, ["10!", "20!", "30"], "Published", { failed: ["10!", "20!"] }, 3060)
  started.length = 0
  yield* ends(publish, ["10!", "11!", "12!", "9000", "9001", "9002", "7"], "GivenUp", undefined, 3036)
  expect(started).not.toContain("7")
})

describe("the subscription recipe", () => {
  const since = DateTime.makeUnsafe("1970-01-31")
  const plan = { customer: "Ada", since, paid: 0 }

  test("the customer is charged once a month until they cancel, no matter when the process crashes", function* () {
    class Charges extends Context.Service<Charges, Map<string, string>>()("Charges") {}
    const charge = Effect.fn(function* (_: string, key: string) {
      const charges = yield* Charges
      if (!charges.has(key)) charges.set(key, DateTime.formatIsoDate(yield* DateTime.now))
    })
    const { payment, subscription } = yield* recipe("A subscription", { charge })
    const report = yield* testing.crashes(subscription, plan, {
      process: durable.layer(payment),
      world: Layer.sync(Charges, () => new Map()),
      effects: Charges.useSync((charges) => [...charges.values()]),
      signals: [{ at: "70 days", signal: "Cancel", payload: undefined }],
      startTime: since,
      limit: "100 days"
    })
    testing.assertSurvives(report)
    expect(report.effects).toEqual(["1970-01-31", "1970-02-28", "1970-03-31"])
  })

  test("a cancellation takes effect even if it is sent during a charge, or while no process is running", function* () {
    const { live, Subscription } = yield* recipe("A subscription", { charge: () => Effect.sleep("2 seconds") })
    yield* inProcess(live, function* () {
      for (const id of ["a", "b"]) yield* durable.start(Subscription, plan, { id })
      yield* pass(1, "1 second")
      yield* Subscription.signal("a", "Cancel")
      yield* pass(10, "1 second")
    })
    yield* Subscription.signal("b", "Cancel").pipe(Effect.provide(durable.client(Subscription)))
    yield* TestClock.adjust("100 days")
    yield* inProcess(live, function* () {
      for (const id of ["a", "b"])
        expect(yield* durable.wait(Subscription, id)).toMatchObject({ _tag: "Cancelled", payload: { paid: 1 } })
    })
  })

  test("a charge is retried with the same idempotency key while the bank is down", function* () {
    const keys: Array<string> = []
    const answers = [Effect.never, Effect.fail({ _tag: "BankDown" }), Effect.void, Effect.fail({ _tag: "Declined" })]
    const { payment, subscription } = yield* recipe("A subscription", {
      charge: (_: string, key: string) => answers[keys.push(key) - 1],
      refund: () => Effect.void
    })
    const report = yield* testing.runDurable(subscription, plan, { startTime: since, process: durable.layer(payment) })
    testing.assertReport(report, { outcome: { _tag: "Lapsed", payload: { ...plan, paid: 1 } }, duration: "28 days" })
    expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 0, 0, 3])
  })

  // The bank takes the money, but every call to it fails.
  test("a charge is refunded and the subscription lapses if the bank does not confirm the charge within three days", function* () {
    const ledger = new Map<string, number>()
    const { payment, subscription } = yield* recipe("A subscription", {
      charge: (_: string, key: string) =>
        Effect.andThen(
          Effect.sync(() => ledger.set(key, 9)),
          Effect.fail({ _tag: "BankDown" })
        ),
      refund: (charge: string, key: string) => Effect.sync(() => ledger.set(key, -ledger.get(charge)!))
    })
    const report = yield* testing.runDurable(subscription, plan, { startTime: since, process: durable.layer(payment) })
    testing.assertReport(report, { outcome: "Lapsed", duration: "3 days" })
    expect([...ledger.values()]).toEqual([9, -9])
  })
})

// Covers downtime, a pause and a change of schedule.
test("the example of per-customer schedules sends each email at the right time", function* () {
  const hours: Array<number> = []
  const mail = () => Effect.map(Clock.currentTimeMillis, (now) => hours.push(Math.floor(now / 3_600_000)))
  const { Digest, live, schedule } = yield* recipe("A schedule for each customer", { mail })
  yield* inProcess(live, function* () {
    yield* schedule("ada", { cron: "0 9 * * *", zone: "Europe/Berlin" })
    yield* pass(24, "1 hour")
  })
  yield* pass(3, "1 day")
  yield* inProcess(live, function* () {
    yield* pass(2, "1 hour")
    yield* schedule("ada", null)
    yield* pass(22, "1 hour")
    yield* durable.cancel(Digest, "ada")
    yield* pass(1, "1 hour")
    yield* schedule("ada", { cron: "0 3 * * *", zone: "UTC" })
    yield* pass(3, "1 hour")
  })
  expect(hours).toEqual([8, 96, 123])
})

test("in the per-customer schedule recipe, a schedule works even if created while no worker was running", function* () {
  let mails = 0
  const mail = () => Effect.sync(() => mails++)
  const { Digest, live, schedule } = yield* recipe("A schedule for each customer", { mail })
  yield* inProcess(durable.client(Digest), function* () {
    yield* schedule("ada", { cron: "0 9 * * *", zone: "UTC" })
  })
  yield* pass(10, "1 hour")
  yield* inProcess(live, function* () {
    yield* pass(2, "1 hour")
  })
  expect(mails).toBe(1)
})

// The manual says that an undo also covers the steps that went to a former target.
describe("a deploy that adds a state after a charge", () => {
  class Order extends Workflow.durable("Order", { timeout: "7 days" })
    .signal("Approval")
    .state("Charge", Schema.Int, ["Screen"])
    .state("Screen", Schema.Void, ["Approve", "Refused"])
    .state("Approve", Schema.Void, ["Accepted"])
    .exit("Accepted")
    .exit("Refused", Schema.Void, { rollback: true })
    .start("Charge") {}

  const withBank = (ledger: Map<string, number>) =>
    Order.implement({
      Charge: Order.task("Charge", ({ payload, run, to }) => {
        ledger.set(run.idempotencyKey, payload)
        return to.Screen()
      })
        .timeout("10 seconds")
        .undo(({ run }) => Effect.sync(() => ledger.set(run.idempotencyKey, -ledger.get(run.workKey)!))),
      Screen: ({ input, to }) => (input > 100_000 ? to.Refused() : to.Approve()),
      Approve: Order.wait("Approve", { Approval: ({ to }) => to.Accepted() })
    })

  test("the new definition can undo a step that the old definition completed", function* () {
    const ledger = new Map<string, number>()
    const live = durable.layer(withBank(ledger))
    class Older extends Workflow.durable("Order", { timeout: Infinity })
      .signal("Approval")
      .state("Charge", Schema.Int, ["Approve"])
      .state("Approve", Schema.Void, ["Accepted"])
      .exit("Accepted")
      .failure(CompensationFailed)
      .start("Charge") {}
    const older = Older.implement({
      Charge: Older.task("Charge", ({ payload, run, to }) => {
        ledger.set(run.idempotencyKey, payload)
        return to.Approve()
      }).undo(() => Effect.void),
      Approve: Older.wait("Approve", { Approval: ({ to }) => to.Accepted() })
    })
    yield* inProcess(durable.layer(older), function* () {
      yield* durable.start(Older, 4000, { id: "a" })
      yield* pass(10, "1 second")
    })
    yield* inProcess(live, function* () {
      yield* durable.cancel(Order, "a")
      yield* pass(10, "1 second")
      expect((yield* durable.get(Order, "a")).status).toBe("cancelled")
    })
    expect([...ledger.values()]).toEqual([4000, -4000])
  })

  // The run starts on the version that has the added state, and is rolled back.
  test("a new run refunds its charge exactly once, whenever the process crashes", function* () {
    const ledger = new Map<string, number>()
    const order = withBank(ledger)
    const report = yield* testing.crashes(order, 200_000, {
      reset: () => ledger.clear(),
      effects: () => [...ledger.values()]
    })
    testing.assertSurvives(report)
    expect(report.effects).toEqual([200_000, -200_000])
  })
})

test("the staggered hedging recipe asks one more mirror every 50 milliseconds", function* () {
  const { download } = yield* recipe("Staggered hedging", { read: (plan: string) => Effect.map(answer(plan), String) })
  yield* ends(download, ["20", "1"], "Found", "20", 20)
  yield* ends(download, ["500", "5!", "10"], "Found", "10", 110)
  yield* ends(download, ["5!", "5!"], "Unavailable", undefined, 55)
})

test("the conditional branch recipe runs only the branches that the payload asks for", function* () {
  const booked: Array<string> = []
  const book = (name: string) => Effect.sync(() => void booked.push(name))
  const { Car, Trip, live } = yield* recipe("A conditional branch", { insure: () => book("insurance") })
  const car = Car.implement({ Book: ({ payload, to }: Untyped) => Effect.as(book(payload), to.Booked()) })
  yield* inProcess(live.pipe(Layer.provide(durable.layer(car))), function* () {
    expect((yield* Trip.run({ city: "Oslo", car: true, insured: false })).payload).toEqual({ hasCar: true })
    expect((yield* Trip.run({ city: "Rome", car: false, insured: true })).payload).toEqual({ hasCar: false })
  })
  expect(booked).toEqual(["Oslo", "insurance"])
})

test("the recipe for losers that finish writes the slowest replica after the run has ended", function* () {
  const written: Array<number> = []
  const { Save, live } = yield* recipe("Losers that finish", {
    write: (plan: string) => Effect.map(answer(plan), (millis) => written.push(millis))
  })
  yield* inProcess(live, function* () {
    const id = yield* durable.start(Save, ["9000", "10", "20"])
    yield* pass(3, "1 second")
    expect([(yield* durable.get(Save, id)).status, written]).toEqual(["done", [10, 20]])
    yield* pass(1, "1 minute")
    expect(written).toEqual([10, 20, 9000])
  })
})

test("the recipe for adding items converts each item under one key, wherever the process crashes", function* () {
  const files = new Map<string, string>()
  const convert = (file: string, key: string) => Effect.map(Effect.sleep("5 seconds"), () => void files.set(key, file))
  const { batch } = yield* recipe("Adding items meanwhile", { convert })
  const report = yield* testing.crashes(batch, ["a", "b"], {
    signals: [{ at: "2 seconds", signal: "Add", payload: "c" }],
    reset: () => files.clear(),
    effects: () => [...files.values()].sort()
  })
  expect(report).toMatchObject({ run: { status: "done" }, effects: ["a", "b", "c"] })
  testing.assertSurvives(report)
})

test("the slow job recipe keeps every request within the partner's rate, also when requests fail", function* () {
  const times: Array<number> = []
  const request = (answer: (now: number) => string) =>
    Effect.flatMap(Clock.currentTimeMillis, (now) =>
      times.push(now) % 7 === 0 ? Effect.fail("down") : Effect.succeed(answer(now))
    )
  const { Encode, live } = yield* recipe("A slow job under a rate limit", {
    submit: (video: string) => request(() => video),
    progress: (job: string) => request((now) => (now < 180_000 ? "pending" : job === "v-0" ? "failed" : "done"))
  })
  yield* inProcess(live, function* () {
    for (let n = 0; n < 30; n++) yield* durable.start(Encode, `v-${n}`)
    yield* pass(60, "5 seconds")
    expect(yield* durable.counts(Encode, { state: "Done" })).toEqual({ done: 29 })
    expect(yield* durable.counts(Encode, { state: "Failed" })).toEqual({ done: 1 })
  })
  expect(peakOf(times, 60_000)).toBeGreaterThan(50)
  expect(peakOf(times, 60_000)).toBeLessThanOrEqual(60)
})

test("the entity recipe queues commands while it is busy, reports their results, and lets old children expire", function* () {
  const sizes: Array<number> = []
  const resize = (_: string, size: number) =>
    size === 1
      ? Effect.fail("down")
      : Effect.delay(
          Effect.sync(() => sizes.push(size)),
          "1 minute"
        )
  const { live, Resize, resultOf, Server, send } = yield* recipe("An entity that takes commands", { resize })
  const all = [...Array(25).keys()]
  yield* inProcess(live, function* () {
    yield* durable.start(Server, undefined, { id: "s" })
    const sending = yield* Effect.forkChild(
      Effect.forEach([...all, 3], (size) => send("s", { ticket: `t-${size}`, size }))
    )
    yield* pass(30, "1 second")
    expect(yield* Fiber.join(sending)).toEqual([...all, 3])
    expect(yield* resultOf("s", "t-0")).toBeUndefined()
    yield* pass(10, "1 minute")
  })
  yield* inProcess(live, function* () {
    yield* pass(90, "1 minute")
    expect(sizes).toEqual(all.filter((size) => size !== 1))
    expect([(yield* resultOf("s", "t-1")).ok, (yield* resultOf("s", "t-24")).ok]).toEqual([false, true])
  })
  yield* TestClock.adjust("31 days")
  yield* inProcess(live, function* () {
    yield* pass(2, "1 second")
    expect(yield* durable.counts(Resize)).toEqual({ done: 14 })
  })
})

test("the entity recipe's `waitFor` returns a result that is still to come, in the history, or only in the store", function* () {
  const resize = (_: string, size: number) => (size === 1 ? Effect.fail("down") : Effect.sleep("1 minute"))
  const { live, Server, send, waitFor } = yield* recipe("An entity that takes commands", { resize })
  const result = (size: number) => Option.some({ ticket: `t-${size}`, ok: size !== 1 })
  const all = [...Array(40).keys()]
  yield* inProcess(live, function* () {
    yield* durable.start(Server, undefined, { id: "s" })
    const waiting = yield* Effect.forEach([0, 1, 39], (size) => Effect.forkChild(waitFor("s", `t-${size}`)))
    yield* Effect.forkChild(Effect.forEach(all, (size) => send("s", { ticket: `t-${size}`, size })))
    yield* pass(110, "1 minute")
    expect(yield* Fiber.joinAll(waiting)).toEqual([0, 1, 39].map(result))
  })
  yield* inProcess(live, function* () {
    yield* pass(2, "1 second")
    expect(JSON.stringify(yield* durable.history(Server, "s"))).not.toContain('"t-1"')
    for (const size of [1, 39]) expect(yield* waitFor("s", `t-${size}`)).toEqual(result(size))
    const unsent = yield* Effect.forkChild(waitFor("s", "unsent"))
    yield* durable.cancel(Server, "s")
    yield* pass(2, "1 second")
    expect(yield* Fiber.join(unsent)).toEqual(Option.none())
  })
})

/** Fails until `millis` of virtual time have passed. */
const downUntil = (millis: number) =>
  Effect.flatMap(Clock.currentTimeMillis, (now) => (now < millis ? Effect.fail("down") : Effect.void))

/**
 * Crash-tests a workflow below a parent that outlives the independent runs. The parent's exit holds the workflow's
 * outcome.
 */
function* crashesWithSweeps(
  Child: Untyped,
  input: string,
  live: unknown,
  ledger: Map<string, string>
): Generator<Untyped, Untyped, Untyped> {
  const Parent: Untyped = Workflow.durable("Parent", { timeout: "1 day" })
    .state("Call", Schema.Void, ["Done"])
    .exit("Done", Schema.String)
    .start("Call")
  const Call = Parent.split("Call", { child: (Workflow.call as Untyped)(Child, () => input) }).join(
    Join.all,
    ({ results, to }: Untyped) => to.Done.after("5 minutes", results.child._tag)
  )
  const report = yield* testing.crashes(Parent.implement({ Call }), undefined, {
    process: live,
    reset: () => ledger.clear(),
    effects: () => [...ledger.values()].sort()
  })
  testing.assertSurvives(report)
  return [report.outcome?.payload, report.effects]
}

describe("the cleanup recipe", () => {
  /** The domain says what goes wrong. */
  const cleanup = (records: Map<string, string>, outageMillis: number) =>
    recipe("Cleanup that always happens", {
      publish: (domain: string, id: string) =>
        Effect.suspend(() => {
          records.set(id, domain)
          return domain === "unanswered" ? Effect.fail("down") : Effect.void
        }),
      verify: (domain: string) =>
        ({ good: Effect.void, refused: Effect.fail("refused"), buggy: Effect.die("bug") })[domain] ?? Effect.never,
      remove: (id: string) => Effect.map(downUntil(outageMillis), () => records.delete(id))
    })

  test("every kind of ending removes its record after a three-hour outage, for which no run waits", function* () {
    const records = new Map<string, string>()
    const { live, Proof, Sweep } = yield* cleanup(records, 3 * 3_600_000)
    yield* inProcess(live, function* () {
      for (const id of ["good", "refused", "unanswered", "cancelled", "slow", "buggy"])
        yield* durable.start(Proof, id, { id })
      yield* pass(2, "1 second")
      yield* durable.cancel(Proof, "cancelled")
      yield* pass(7, "10 minutes")
      expect([records.size, yield* durable.counts(Proof)]).toEqual([6, { undone: 3, cancelled: 1, failed: 2 }])
    })
    yield* inProcess(live, function* () {
      yield* pass(14, "10 minutes")
      expect([records.size, yield* durable.counts(Sweep)]).toEqual([0, { done: 6 }])
    })
  })

  for (const [domain, exit] of Object.entries({ good: "Proved", refused: "Failed", unanswered: "Failed" }))
    for (const outageMillis of [0, 60_000])
      test(`no crash leaves a record behind (domain: ${domain}, outage: ${outageMillis} ms)`, function* () {
        const records = new Map<string, string>()
        const { live, Proof } = yield* cleanup(records, outageMillis)
        expect(yield* crashesWithSweeps(Proof, domain, live, records)).toEqual([exit, []])
      })
})

describe.each([
  { down: "", exit: "Live", left: ["ams", "nyc", "sin"] },
  { down: "nyc", exit: "Live", left: ["ams", "sin"] },
  { down: "nyc sin", exit: "NoQuorum", left: [] }
])("the recipe for a quorum with undos (down: $down)", ({ down, exit, left }) => {
  /** A replica that is down installs the file, but its answer is lost. */
  const quorum = (files: Map<string, string>, outageMillis: number) => {
    const reach = (replica: string) =>
      down.includes(replica) ? downUntil(outageMillis) : Effect.sleep(replica.charCodeAt(0))
    return recipe("A quorum with undos", {
      install: (replica: string, _: string, key: string) =>
        Effect.andThen(
          Effect.sync(() => files.set(key, replica)),
          reach(replica)
        ),
      withdraw: (replica: string, key: string) => Effect.map(reach(replica), () => files.delete(key))
    })
  }

  test("the run ends during a long outage, and only a quorum keeps the file afterwards", function* () {
    const files = new Map<string, string>()
    const { live, Rollout } = yield* quorum(files, 2 * 3_600_000)
    yield* inProcess(live, function* () {
      yield* durable.start(Rollout, "a.pem", { id: "r" })
      yield* pass(2, "1 second")
      expect(yield* durable.get(Rollout, "r")).toMatchObject({ status: "done", state: exit })
      yield* pass(15, "10 minutes")
      expect([...files.values()]).toEqual(left)
    })
  })

  test("no crash changes which replicas keep the file", function* () {
    const files = new Map<string, string>()
    const { live, Rollout } = yield* quorum(files, 120_000)
    expect(yield* crashesWithSweeps(Rollout, "a.pem", live, files)).toEqual([exit, left])
  })
})

it("the table of problems links to every recipe", () => {
  const [table, ...sections] = recipesPage.split(/\n###? /)
  expect(sections.map((section) => section.split("\n")[0]).filter((title) => !table!.includes(`[${title}](#`))).toEqual(
    []
  )
})
