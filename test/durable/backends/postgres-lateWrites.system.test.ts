/**
 * A statement can reach the server after its connection has broken, and its sender has repeated it and gone on. It must
 * then change nothing.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Latch } from "effect"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import type { Change, Journal } from "../../../src/durable/journal/Journal.ts"
import { runEntries } from "../../../src/durable/journal/runEntries.ts"
import { newRun, standing, to } from "../journal/journal.ts"
import { connect, forgetfulNetwork, newSchema, openIn, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()

const overtaken = "A later write of this process has overtaken this one"

/** Only the parameters of the statement under test contain this time. */
const at = 7_654_321

const served = { Order: [1] }

const setUp = Effect.gen(function* () {
  const [schema, network] = [newSchema(), yield* forgetfulNetwork(server().url)]
  const worker = yield* openIn(network.url, { schema, lease: "10 hours" })
  yield* worker.own(() => {})
  const client = yield* connect(server().url)
  const sql = (text: string) => client.unsafe(text.replaceAll("sluice_", `${quoteIdentifier(schema)}.sluice_`))
  const tables = Effect.forEach(["run", "step", "cell", "part", "message"], (table) =>
    sql(`select found::text from sluice_${table} as found order by 1`)
  )
  /** Loses the statement that contains `text`, and repeats it as a worker does. Returns an Effect that delivers it. */
  const withLateCopy = <E>(text: string, write: Effect.Effect<unknown, E>) =>
    Effect.tap(network.holdBack(text), () => Effect.retry(write, { times: 1 }))
  const expectNoChange = Effect.fn(function* (deliver: Effect.Effect<string>) {
    const before = yield* tables
    const response = yield* deliver
    expect(yield* tables).toEqual(before)
    return response
  })
  const { key } = yield* worker.create(newRun("o"))
  const commit = (change: Partial<Change>) => Effect.suspend(() => worker.commit({ run: key, seq: 0, ...change }))
  const take = (now: number) => worker.take(served, now, 9)
  return { client, commit, expectNoChange, key, network, schema, sql, take, withLateCopy, worker }
})

const waiting = standing("waiting", { wakeAt: 2500, waitsFor: ["Pay"] })

const part = { seq: 0, n: 1, state: "Reserve", kind: "branch", name: "late", value: "1", undo: true } as const

const pay = { kind: "signal", name: "Pay", payload: "1", at: 3000 } as const

const run = { workflow: "Order", id: "o" }

const cases: Record<string, (setting: Effect.Success<typeof setUp>) => Effect.Effect<Effect.Effect<string>, unknown>> =
  {
    "a store value that has been replaced": ({ commit, withLateCopy }) =>
      Effect.tap(withLateCopy("Old Street", commit({ cells: { address: '"Old Street"' } })), () =>
        commit({ cells: { address: '"New Street"' } })
      ),
    "a step that has been undone": ({ commit, withLateCopy }) =>
      Effect.tap(withLateCopy('"late"', commit({ parts: [part] })), () => commit({ settled: [part] })),
    "a checkpoint that has been replaced": ({ commit, withLateCopy }) =>
      Effect.tap(
        withLateCopy("first attempt", commit({ standing: standing("running", { notes: "first attempt" }) })),
        () => commit({ standing: standing("running", { notes: "second attempt" }) })
      ),
    "the parking of a run that has been claimed again": ({ commit, take, withLateCopy }) =>
      withLateCopy(`${at}`, commit({ standing: { ...waiting, since: at } })).pipe(
        Effect.tap(() => take(at)),
        Effect.tap(() => commit({ standing: standing("running") }))
      ),
    "the start of a run that has been deleted": ({ withLateCopy, worker }) =>
      Effect.gen(function* () {
        const deliver = yield* withLateCopy("short-lived", worker.create(newRun("short-lived")))
        const { key } = (yield* worker.find("Order", "short-lived"))!
        yield* worker.commit({ run: key, seq: 0, next: to("Done"), standing: standing("done") })
        yield* worker.remove([key])
        return deliver
      }),
    "a claim, of which the worker would never hear": ({ commit, take, withLateCopy }) =>
      Effect.tap(withLateCopy("sluice_take(", take(at)), () => commit({ standing: waiting })),
    "the postponement of a run that has been claimed again": ({ key, take, withLateCopy, worker }) =>
      Effect.tap(withLateCopy("set owner = null, wake_at = $3", worker.putOff([key], 2500)), () => take(3000)),
    "the release of the runs that the worker did not have then": ({ commit, network, take, withLateCopy, worker }) =>
      Effect.gen(function* () {
        yield* commit({ standing: waiting })
        yield* network.holdBack("sluice_take(")
        yield* Effect.flip(take(3000))
        const deliver = yield* withLateCopy("n <> all ($2::bigint[])", take(3000))
        expect(yield* worker.commit({ run: (yield* worker.find("Order", "o"))!.key, seq: 0 })).toBe("Written")
        return deliver
      })
  }

it.live.each(Object.entries(cases))("the server rejects a worker's late statement: %s", ([, prepare]) =>
  Effect.gen(function* () {
    const setting = yield* setUp
    expect(yield* setting.expectNoChange(yield* prepare(setting))).toContain(overtaken)
  }).pipe(Effect.scoped)
)

it.live("a late transition that consumes a signal does not repeat the step", () =>
  Effect.gen(function* () {
    const { commit, expectNoChange, key, withLateCopy, worker } = yield* setUp
    yield* worker.send(run, pay)
    const taken = (yield* worker.inbox([key])).map(({ n }) => n)
    const cells = { [runEntries.transitionSignals.name]: "{}" }
    const deliver = yield* withLateCopy('"Charge"', commit({ next: to("Charge"), taken, cells }))
    yield* commit({ seq: 1, next: to("Ship") })
    yield* expectNoChange(deliver)
  }).pipe(Effect.scoped)
)

it.live("a late statement is rejected even if it began before its successor committed", () =>
  Effect.gen(function* () {
    const { client, commit, key, network, sql, worker } = yield* setUp
    const waiters = (count: number) =>
      until(client`select from pg_stat_activity where wait_event_type = 'Lock'`, ({ length }) => length === count)
    const deliver = yield* network.holdBack("Old Street")
    yield* Effect.flip(commit({ cells: { address: '"Old Street"' } }))
    const [isLocked, mayUnlock] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
    const lock = Effect.all([sql(`select from sluice_run where n = ${key} for update`), isLocked.open, mayUnlock.await])
    yield* Effect.forkScoped(client.withTransaction(lock))
    yield* isLocked.await
    const successor = yield* Effect.forkScoped(commit({ cells: { address: '"New Street"' } }))
    yield* waiters(1)
    const late = yield* Effect.forkScoped(deliver)
    yield* waiters(2)
    yield* mayUnlock.open
    expect(yield* Fiber.join(successor)).toBe("Written")
    expect(yield* Fiber.join(late)).toContain(overtaken)
    expect((yield* worker.find("Order", "o"))?.cells).toEqual({ address: '"New Street"' })
  }).pipe(Effect.scoped)
)

it.live.each(["worker", "client"])("a %s's late `retry` does not unblock a run that has blocked again", (sender) =>
  Effect.gen(function* () {
    const { commit, expectNoChange, key, network, schema, take, withLateCopy, worker } = yield* setUp
    const journal: Journal = sender === "worker" ? worker : yield* openIn(network.url, { schema })
    const block = commit({ standing: standing("blocked") })
    yield* block
    const retry = journal.revise({ run: key, seq: 0, standing: standing("running", { since: at }) }, ["blocked"])
    const deliver = yield* withLateCopy(`${at}`, retry)
    expect(yield* take(at)).toHaveLength(1)
    yield* block
    expect(yield* expectNoChange(deliver)).toContain("SELECT 1")
  }).pipe(Effect.scoped)
)
