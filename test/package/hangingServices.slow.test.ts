/**
 * A step with `.undo` is undone only once its Promise has settled. So an example that people copy must end its request,
 * or a service that never answers would keep its run `running` forever.
 */
import { rmSync } from "node:fs"
import { open } from "sluice/promise"
import { describe, expect, it, onTestFinished } from "vitest"
import { makeOrder } from "../../examples/plain-orders/order.ts"
import { load, paste, programsOf } from "../support/guide.ts"
import { virtualTime } from "../support/virtualTime.ts"
import type { Untyped } from "./recipes.ts"

/** Loads files of a page's async program (variant 0) or of its Effect program (variant 1). */
const exportsOf = async (page: string, names: ReadonlyArray<string>, variant = 0): Promise<Untyped> => {
  const folder = paste(programsOf(`docs/guide/${page}`)[variant]!)
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return Object.assign({}, ...(await Promise.all(names.map((name) => load(folder, name)))))
}

interface Service {
  readonly charge: (...args: ReadonlyArray<unknown>) => Promise<never>
  readonly refund: () => Promise<void>
}

const money = (file: string, name: string, variant?: number) => async (service: Service) => {
  const page = await exportsOf("money.md", ["services.ts", file], variant)
  Object.assign(page.bank, service)
  return page[name]
}

const examples: ReadonlyArray<[string, unknown, (service: Service) => Promise<Untyped>]> = [
  ["the order in money.md", 4000, money("order.ts", "order")],
  ["the order in money.md, with Effect", 4000, money("order.ts", "order", 1)],
  ["the billing in money.md", [{ id: "a", cents: 4000 }], money("billing.ts", "billing")],
  [
    "the trip in money.md",
    ["Ritz"],
    async ({ charge, refund }) => (await exportsOf("money.md", ["trip.ts"])).makeTrip({ book: charge, cancel: refund })
  ],
  ["the order in testing.md", 4000, async (bank) => (await exportsOf("testing.md", ["order.ts"])).makeOrder(bank)],
  ["examples/plain-orders", { cents: 4000 }, async (bank) => makeOrder(bank)]
]

describe("a service that takes the money and never answers", () => {
  it.each(examples)("does not keep a run from being undone (example: %s)", async (_, input, makeWorkflow) => {
    const { journal, pass } = await virtualTime()
    let isCharged = false
    const workflow = await makeWorkflow({
      // Like `fetch`, the request ends only if the example has passed a signal, and Sluice aborts it.
      charge: (...args) => {
        isCharged = true
        const signal = args.find((arg) => arg instanceof AbortSignal)
        return new Promise((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason)))
      },
      refund: async () => {
        isCharged = false
      }
    })
    const options: Untyped = { journal, logger: { info() {}, warn() {}, error() {} } }
    const runs: Untyped = await open(workflow, options)
    // If the example is wrong, its request is still pending, and the shutdown needs virtual time to abandon it.
    onTestFinished(async () => void (await Promise.all([runs.close(), pass(3, "1 minute")])))

    const id = await runs.start(input)
    await pass(1, "1 second")
    expect(isCharged).toBe(true)
    await pass(120, "10 seconds")
    expect(["blocked", "done"]).toContain((await runs.get(id)).status)
    await pass(8, "1 day")
    expect(isCharged).toBe(false)
  })
})
