/**
 * Tests the patterns that the guide teaches for handling money, using the code from its pages. Each pattern is exposed
 * to the fault that it guards against, and to a crash at every possible point.
 */
import { rmSync } from "node:fs"
import { Clock, type Duration, Effect, Layer, Logger } from "effect"
import * as TestClock from "effect/testing/TestClock"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import * as Testing from "sluice/testing"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { z } from "zod"
import { load, paste, programs } from "../support/guide.ts"

// biome-ignore lint/suspicious/noExplicitAny: the compiler does not see a program that is loaded from a page
type Untyped = any

const [durable, testing]: [Untyped, Untyped] = [Durable, Testing]
const quiet = Logger.layer([])
const down = () => Promise.reject(new Error("503"))

/** Loads all exports of a page, except those of `main.ts`. `edit` may change the text of each file first. */
const exportsOf = async (
  name: string,
  form = "async functions",
  edit = (text: string, _file: string) => text
): Promise<Untyped> => {
  const program = programs.find((program) => program.page === `docs/guide/${name}` && program.form === form)!
  const files = new Map([...program.files].map(([file, text]) => [file, edit(text, file)]))
  files.delete("main.ts")
  const folder = paste({ ...program, files })
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const all = {}
  for (const file of files.keys()) Object.assign(all, await load(folder, file))
  return all
}

const survives = async (workflow: unknown, input: unknown, options: object): Promise<Untyped> => {
  const report: Untyped = await Effect.runPromise(testing.crashes(workflow, input, options).pipe(Effect.provide(quiet)))
  expect(report.crashes.length).toBeGreaterThan(3)
  testing.assertSurvives(report)
  return report
}

/**
 * Loads the programs from the guide's page on money. `books` holds the options that let a crash test reset and read
 * their ledger.
 */
const money = async (form?: string): Promise<Untyped> => {
  const page = await exportsOf("money.md", form)
  const books = { reset: () => page.ledger.clear(), effects: () => [...page.ledger.values()] }
  return { ...page, books, charge: page.bank.charge }
}

/**
 * Delays the bank's response to a run's first charge by `delay` of virtual time. Returns the `world` option for the
 * crash test.
 */
const lateBank = ({ bank, charge, ledger }: Untyped, delay: Duration.Input) =>
  Layer.effectDiscard(
    Effect.map(Effect.context<never>(), (context) => {
      bank.charge = async (cents: number, key: string) => {
        const isFirst = ledger.size === 0
        const answer = await charge(cents, key)
        if (isFirst) await Effect.runPromiseWith(context)(TestClock.adjust(delay))
        return answer
      }
    })
  )

describe.each(["async functions", "Effect"])("the user guide's examples (code style: %s)", (form) => {
  it.each([
    { action: "retry", status: "done", effects: [4000] },
    { action: "cancel", status: "cancelled", effects: [4000, -4000] }
  ])("an operator can end a blocked run (operator's action: $action)", async ({ action, effects, status }) => {
    const { books, carrier, order } = await money(form)
    const report = await survives(order, 4000, {
      ...books,
      reset: () => {
        books.reset()
        carrier.ship = down
      },
      onBlocked: () => {
        expect(books.effects()).toEqual([4000])
        carrier.ship = async () => {}
        return action
      }
    })
    expect(report).toMatchObject({ run: { status }, effects })
  })

  it("the order example refunds a charge when the run times out before the bank confirms the charge", async () => {
    const { bank, books, charge, order } = await money(form)
    bank.charge = (cents: number, key: string) => charge(cents, key).then(down)
    const report = await survives(order, 4000, { ...books, timeout: "1 minute", onBlocked: () => undefined })
    expect(report).toMatchObject({ run: { reason: expect.stringContaining("RunTimeout") }, effects: [4000, -4000] })
  })

  it("the chat workflow answers the next message after an outage of its language model", async () => {
    const model =
      form === "Effect"
        ? `import { Stream } from "effect"
         export const model = (lines) => lines.length === 1 ? Stream.fail("Overloaded") : Stream.make("Yes")`
        : `export const model = async (lines) => lines.length === 1 ? Promise.reject(new Error("Overloaded")) : "Yes"`
    const { chat } = await exportsOf("agents.md", form, (text, file) =>
      file === "model.ts" ? model : text.replace("30 days", "1 minute")
    )
    const signals = ["Hello", "There?"].map((payload, n) => ({ at: 1000 + n * 20_000, signal: "Message", payload }))
    const report = await survives(chat, null, { signals })
    for (const { run } of [report, ...report.crashes])
      expect(run.store.lines).toEqual(["Hello", "I cannot answer right now.", "There?", "Yes"])
  })

  it("a parent completes when an older version of its child workflow returns a result without a new optional field", async () => {
    const mute = (text: string) => text.replace(/.*onsole\.log.*/, "")
    const { order, Shipment } = await exportsOf("child-workflows.md", form, mute)
    const older = await exportsOf("child-workflows.md", form, (text) => mute(text).replace(/photo: \S+/, ""))
    const process = [Layer.effectDiscard(Layer.build(durable.layer(older.shipment))), durable.client(Shipment)]
    const { run } = await survives(order, { item: "lamp" }, { process })
    expect(run).toMatchObject({ state: "Done", payload: "signed by Ada" })
  })
})

it("a webhook is refused until its child exists, and is then accepted, also after the child's end", async () => {
  const { onScan, Parcel, parcel, tags } = await exportsOf("child-workflows.md")
  class Return extends Workflow.durable("Return", { timeout: "31 days" })
    .state("Collect", z.string(), ["Done"])
    .exit("Done")
    .start("Collect") {}
  const Collect = (Workflow as Untyped).call(Parcel, () => "p-1", { Arrived: ({ to }: Untyped) => to.Done() })
  const journal = MemoryJournal.layer
  await using parcels = await (open as Untyped)(parcel, { journal, tags })
  await using returns = await (open as Untyped)(Return.implement({ Collect }), { journal, provide: [parcels.layer] })
  const scan = (id: string, parcel = "p-1") => onScan(parcels, { id, parcel })

  expect(await scan("e-1")).toBe(503)
  const id = await returns.start("r-1")
  await expect.poll(() => scan("e-1"), { timeout: 20_000 }).toBe(202)
  expect(await returns.wait(id)).toMatchObject({ _tag: "Done" })
  expect([await scan("e-2"), await scan("e-3", "p-2")]).toEqual([200, 503])
})

it("a charge that succeeds after its timeout is repeated under its key, so the customer pays once", async () => {
  const page = await money()
  const balance = () => page.books.effects().reduce((sum: number, cents: number) => sum + cents, 0)
  const refund = vi.spyOn(page.bank, "refund")
  class Wallet extends Workflow.durable("Wallet", { timeout: "7 days" })
    .store({ total: z.int() }, { total: 0 })
    .state("Charge", z.int(), ["Credit"])
    .state("Credit", z.int(), ["Credited"])
    .exit("Credited", z.int())
    .start("Charge") {}
  const wallet = Wallet.implement({
    Charge: Wallet.task("Charge", async ({ payload, run, to }) => {
      await page.bank.charge(payload, run.idempotencyKey)
      return to.Credit(payload)
    })
      .timeout("10 seconds")
      .retry({ times: 3, delay: "1 second" })
      .undo(({ run }) => page.bank.refund(run.workKey, run.idempotencyKey)),
    Credit: async ({ payload, store, to }) => to.Credited(await store.update("total", (total) => total + payload))
  })
  const report = await survives(wallet, 4000, {
    ...page.books,
    effects: balance,
    world: lateBank(page, "11 seconds")
  })
  expect(report).toMatchObject({ run: { state: "Credited", payload: 4000 }, effects: 4000 })
  expect(refund).not.toHaveBeenCalled()
})

it("in the guide's billing workflow, a charge that fails during a bank outage is retried, but a declined charge in the same run is not", async () => {
  const { bank, billing, books, charge } = await money()
  const declinedAt: Array<number> = []
  const world = Layer.effectDiscard(
    Clock.clockWith((clock) =>
      Effect.sync(() => {
        bank.charge = (cents: number, key: string) => {
          const now = clock.currentTimeMillisUnsafe()
          if (cents === 9000) declinedAt.push(now)
          return cents === 100 && now < 25_000 ? down() : charge(cents, key)
        }
      })
    )
  )
  const report = await survives(
    billing,
    [
      { id: "a", cents: 9000 },
      { id: "b", cents: 100 }
    ],
    { ...books, world }
  )
  expect(report).toMatchObject({ run: { payload: ["declined", "paid"] }, effects: [100] })
  expect(Math.max(...declinedAt)).toBeLessThan(5000)
})

it("the guide's retry policy recognizes `CardDeclined` by its name, which survives the journal", async () => {
  const { CardDeclined, unlessDeclined } = await exportsOf("retries.md")
  class Sale extends Workflow.durable("Sale", { timeout: "1 day" })
    .state("Pay", z.void(), ["Ended"])
    .exit("Ended")
    .start("Pay") {}
  const keys = new Set<string>()
  const decide = vi.spyOn(unlessDeclined, "while")
  const hadClass = new Set<boolean>()
  const sale = Sale.implement({
    Pay: Sale.task("Pay", async ({ run, to }) => {
      keys.add(run.idempotencyKey)
      await Promise.reject(new CardDeclined())
      return to.Ended()
    })
      .retry(unlessDeclined)
      .catch(({ error, to }) => {
        hadClass.add(error.cause instanceof CardDeclined)
        unlessDeclined.while(error)
        return to.Ended()
      })
  })
  const report = await survives(sale, undefined, {
    reset: () => keys.clear(),
    effects: () => keys.size
  })
  expect(report.effects).toBe(1)
  expect(decide).toHaveReturnedWith(false)
  expect(decide).not.toHaveReturnedWith(true)
  expect(hadClass).toContain(false)
})
