/** Tests the order of signals in real databases, and which run a signal reaches while its id passes to the next run. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "@effect/vitest"
import { Context, Deferred, Effect, Equal, Latch, Layer, Logger } from "effect"
import * as fc from "fast-check"
import pg from "pg"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { afterAll } from "vitest"
import * as z from "zod"
import { runHere } from "../../operate/cli/project.ts"
import { sqliteJournal } from "../kinds.ts"
import { newSchema, postgresJournal, serverOfTests, until } from "../postgres.ts"
import { anyMachineWithoutWork, build, predict } from "../worker/signals/bursts.ts"
import { playInJournal } from "../worker/signals/places.ts"

const server = serverOfTests()
const folder = mkdtempSync(join(tmpdir(), "sluice-order-"))
afterAll(() => rmSync(folder, { recursive: true }))

let files = 0
const newFile = () => join(folder, `${++files}.db`)
const patiently = { timeout: 120_000 }
const tagOf = ({ _tag }: { readonly _tag: string }) => _tag

const loggerOf = (warnings: Array<string>) => {
  const add = (message: unknown) => void warnings.push(String(message))
  return { debug() {}, info() {}, warn: add, error: add }
}

const machines = await fc.sample(anyMachineWithoutWork, { numRuns: 8 })

describe.each([
  ["SQLite", sqliteJournal],
  ["PostgreSQL", postgresJournal(() => server().url)]
])("in %s", (_, makeJournal) => {
  it.live.each(["running", "down"])("a burst of `drop` signals is handled in order if the worker is %s", (worker) =>
    Effect.forEach(
      machines,
      Effect.fnUntraced(
        function* (machine) {
          const calls: Array<string> = []
          const expected = predict(machine, true)
          yield* playInJournal(
            yield* makeJournal,
            build(machine, calls),
            function* ({ replies, send, state, whileDown }) {
              yield* worker === "down" ? whileDown(send(...machine.sent)) : send(...machine.sent)
              const result = Effect.map(state, (state) => ({ calls: [...calls], replies: [...replies], state }))
              yield* Effect.ignore(Effect.timeout(until(result, Equal.equals(expected)), "1 minute"))
              expect(yield* result).toEqual(expected)
            }
          )
        },
        Effect.scoped,
        Effect.provide(Logger.layer([]))
      ),
      { concurrency: 4 }
    )
  )
})

class Call extends Workflow.durable("Call", { timeout: "1 day" })
  .signals({ Answer: { early: "drop" }, Bye: { early: "drop" }, Who: { reply: z.string() } })
  .state("Dialing", z.void(), ["Talking"])
  .state("Talking", z.void(), ["Ended"])
  .exit("Ended")
  .start("Dialing") {}

const callWith = (onAnswer: () => Promise<unknown> = async () => {}) =>
  Call.implement({
    Dialing: Call.wait("Dialing", { Answer: ({ to }) => onAnswer().then(() => to.Talking()) }),
    Talking: Call.wait("Talking", { Who: ({ stay }) => stay("Ada"), Bye: ({ to }) => to.Ended() })
  })

/** Leaves the run `c` waiting for its answer, in a file that no worker has open. */
const leaveDialing = async () => {
  const filename = newFile()
  const journal = SqliteJournal.layer({ filename })
  await using calls = await open(callWith(), { journal })
  await calls.start(undefined, { id: "c" })
  await expect.poll(async () => (await calls.get("c")).status, patiently).toBe("waiting")
  return { filename, journal }
}

describe("`drop` signals from an operator, while no worker runs,", () => {
  it("are handled in order if the CLI sends them without the definition", async () => {
    const { filename, journal } = await leaveDialing()
    for (const signal of ["Bye", "Answer", "Bye"])
      expect(await runHere(folder, ["runs", "signal", "c", signal, "--db", filename])).toMatchObject({ code: 0 })
    await using calls = await open(callWith(), { journal })
    expect((await calls.wait("c"))._tag).toBe("Ended")
  })

  it("are handled in order if the dashboard sends them", async () => {
    const { journal } = await leaveDialing()
    await using web = await open.client(Call, { journal })
    const handler = web.handler({ page: "/runs", authorize: () => true })
    for (const signal of ["Answer", "Bye"]) {
      const body = new URLSearchParams({ do: "signal", signal })
      expect((await handler(new Request("http://localhost/runs/Call/c", { method: "POST", body }))).status).toBe(303)
    }
    await using calls = await open(callWith(), { journal })
    expect((await calls.wait("c"))._tag).toBe("Ended")
  })
})

describe("by default, a request that the state does not handle waits for its turn,", () => {
  it("if a running handler is about to lead to its state", async () => {
    const answers: Array<Promise<string>> = []
    const webhook = async (): Promise<number> => answers.push(calls.signal("c", { signal: "Who" }).catch(tagOf))
    await using calls = await open(callWith(webhook), { journal: MemoryJournal.layer })
    await calls.start(undefined, { id: "c" })
    expect(await calls.signal("c", { signal: "Who" }).catch(tagOf)).toBe("NotWaiting")
    await calls.signal("c", { signal: "Answer" })
    await calls.wait("c", { until: "Talking" })
    expect(await Promise.all(answers)).toEqual(["Ada"])
  })

  it("if no worker runs", async () => {
    const { journal } = await leaveDialing()
    const request = { signal: "Who", id: "who" } as const
    {
      await using web = await open.client(Call, { journal })
      await web.signal("c", { signal: "Answer" })
      const unanswered = web.with({ signal: AbortSignal.timeout(100) }).signal("c", request)
      await expect(unanswered).rejects.toMatchObject({ name: "TimeoutError" })
    }
    await using calls = await open(callWith(), { journal })
    expect(await calls.signal("c", request)).toBe("Ada")
  })
})

class Cart extends Workflow.durable("Cart", { timeout: "1 day" })
  .signals({ Add: {}, Paid: {}, Delivered: {} })
  .signal("Cancel", z.void(), { reply: z.literal("cancelled"), early: "keep" })
  .state("Empty", z.int(), ["Unpaid"])
  .state("Unpaid", z.void(), ["Shipping", "Cancelled"])
  .state("Shipping", z.void(), ["Done"])
  .exit("Done")
  .exit("Cancelled")
  .start("Empty") {}

const cart = Cart.implement({
  Empty: Cart.wait("Empty", { Add: ({ to }) => to.Unpaid() }),
  Unpaid: Cart.wait("Unpaid", {
    Paid: ({ to }) => to.Shipping(),
    Cancel: ({ to }) => to.Cancelled().reply("cancelled")
  }),
  Shipping: Cart.wait("Shipping", { Delivered: ({ to }) => to.Done() })
})

class Incident extends Workflow.durable("Incident", { timeout: "1 day" })
  .signals({ Fire: { payload: z.int() }, Resolve: {} })
  .state("New", z.void(), ["Open", "Resolved"])
  .state("Open", z.int(), ["Resolved"])
  .exit("Resolved")
  .start("New") {}

describe.each([
  ["memory", () => MemoryJournal.layer],
  ["SQLite", () => SqliteJournal.layer({ filename: newFile() })],
  ["PostgreSQL", () => PostgresJournal.layer({ url: server().url, schema: newSchema() })]
])("when the next run takes the id, in %s,", (_, makeJournal) => {
  /** The customer begins a second order while the first one is being shipped. */
  const beginSecondOrder = async (warnings: Array<string>) => {
    const opened = Deferred.makeUnsafe<Durable.Journal>()
    const journal = Layer.tap(makeJournal(), (services) =>
      Deferred.succeed(opened, Context.get(services, Durable.Journal))
    )
    const carts = await open(cart, { journal, logger: loggerOf(warnings) })
    const pendingSignals = async () => {
      const { find, inbox } = await Effect.runPromise(Deferred.await(opened))
      const messages = await Effect.runPromise(Effect.flatMap(find("Cart", "ann", true), (run) => inbox([run!.key])))
      return messages.map(({ name }) => name)
    }
    await carts.signal("ann", { signal: "Add", start: { input: 1 } })
    await carts.signal("ann", { signal: "Paid" })
    await carts.wait("ann", { until: "Shipping" })
    await carts.signal("ann", { signal: "Add", start: { input: 2 } })
    const finishFirst = async () => {
      await carts.signal("ann", { signal: "Delivered" })
      await expect
        .poll(() => carts.get("ann"), patiently)
        .toMatchObject({ input: 2, state: "Unpaid", status: "waiting" })
    }
    return { carts, finishFirst, pendingSignals, [Symbol.asyncDispose]: () => carts.close() }
  }

  it("a second payment for the old run does not pay for the new one, and the warning names the run that has it", async () => {
    const warnings: Array<string> = []
    await using shop = await beginSecondOrder(warnings)
    await shop.carts.signal("ann", { signal: "Paid" })
    await shop.finishFirst()
    await expect.poll(() => warnings, patiently).toHaveLength(1)
    expect(warnings[0]).toContain("A new run now has the id 'ann'. Send a signal with `start`")
    const [, renamed] = /Run '(ann~\d+)'/.exec(warnings[0]!)!
    expect(await shop.carts.get(renamed!)).toMatchObject({ input: 1, leftOver: [{ signal: "Paid" }] })
  })

  it("a late request for the old run is refused, and does not cancel the new one", async () => {
    await using shop = await beginSecondOrder([])
    const cancelling = shop.carts.signal("ann", { signal: "Cancel" }).catch(tagOf)
    await expect.poll(shop.pendingSignals, patiently).toContain("Cancel")
    await shop.finishFirst()
    expect(await cancelling).toBe("NotWaiting")
  })

  it("signals that all have `start` reach the runs in order", async () => {
    const [resolved, warnings]: [Array<number>, Array<string>] = [[], []]
    const sent = Latch.makeUnsafe()
    const incident = Incident.implement({
      New: Incident.wait("New", {
        Fire: ({ signal, to }) => Effect.as(sent.await, to.Open(signal)),
        Resolve: ({ to }) => to.Resolved()
      }),
      Open: Incident.wait("Open", {
        Resolve: ({ payload, to }) => {
          resolved.push(payload)
          return to.Resolved()
        }
      })
    })
    await using incidents = await open(incident, { journal: makeJournal(), logger: loggerOf(warnings) })
    for (const episode of [1, 0, 0, 2, 0, 3, 0])
      if (episode > 0) await incidents.signal("disk", { signal: "Fire", payload: episode, start: { input: undefined } })
      else await incidents.signal("disk", { signal: "Resolve", start: { input: undefined } })
    sent.openUnsafe()
    await expect.poll(() => resolved, patiently).toEqual([1, 2, 3])
    expect(warnings).toEqual([])
  })
})

it("a sender that waits for a transaction to start a run holds up no other signal of its process", async () => {
  const { url } = server()
  await using carts = await open(cart, {
    journal: PostgresJournal.layer({ url, schema: newSchema() }),
    logger: loggerOf([])
  })
  const transaction = new pg.Client(url)
  await transaction.connect()
  try {
    await transaction.query("begin")
    await carts.with({ transaction }).signal("c", { signal: "Add", start: { input: 1 } })
    const other = carts.signal("c", { signal: "Add", start: { input: 1 } })
    const countWaiting = async () => (await transaction.query("select from pg_locks where not granted")).rowCount
    await expect.poll(countWaiting, patiently).toBeGreaterThan(0)
    await carts.with({ transaction }).signal("c", { signal: "Paid" })
    expect(await carts.signal("c", { signal: "Delivered" }).catch(tagOf)).toBe("RunNotFound")
    await transaction.query("commit")
    await other
  } finally {
    await transaction.end()
  }
})
