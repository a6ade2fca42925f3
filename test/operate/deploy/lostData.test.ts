/** A change that loses data or repeats work fails the deploy check, unless a new version accepts it. */
import { expect, it } from "@effect/vitest"
import { Join, Workflow } from "sluice"
import * as z from "zod"
import { untyped } from "../../support/loose.ts"
import { compare } from "./compare.ts"

const Cart = z.object({ cents: z.int(), discount: z.int().optional() })
const usual = {
  exit: Cart,
  payload: Cart,
  signal: Cart,
  store: { cart: Cart },
  journal: { price: Cart },
  branch: "price"
}

const release = (changes: object, version = 1) => {
  const { branch, exit, journal, payload, signal, store } = { ...usual, ...changes }
  class Bill extends Workflow.durable("Bill", { timeout: "1 day", version: untyped<1>(version) })
    .store(store)
    .signal("Pay", signal)
    .state("Price", payload, ["Open"])
    .state("Open", z.void(), ["Paid"])
    .exit("Paid", exit)
    .start("Price") {}
  const branches = { wait: async () => {}, ...(branch && { [branch]: async () => ({ cents: 1 }) }) }
  return Bill.implement({
    Price: Bill.split("Price", untyped<{ price: () => Promise<{ cents: number }> }>(branches))
      .journal(journal)
      .join(Join.all, ({ to }) => to.Open()),
    Open: Bill.wait("Open", { Pay: ({ to }) => to.Paid({ cents: 1 }) })
  })
}

const Smaller = Cart.omit({ discount: true })

it.each([
  ["a field of a payload", { payload: Smaller }, "'discount' no longer exists"],
  ["a field of a signal", { signal: Smaller }, "'discount' no longer exists"],
  ["a field of a store value", { store: { cart: Smaller } }, "'discount' no longer exists"],
  ["a field of a branch's result", { journal: { price: Smaller } }, "'discount' no longer exists"],
  ["a store key", { store: {} }, "its stored data is dropped"],
  ["a branch's schema", { journal: {} }, "it is executed again"]
])("removing %s is unsafe within a version, and only a warning in a new one", (_, changes, problem) => {
  const [before, next] = [release({}), release(changes, 2)]
  const finding = expect.objectContaining({ problem: expect.stringContaining(problem) })
  expect(compare(before, release(changes)).unsafe).toContainEqual(finding)
  const { unsafe, warnings } = compare(before, next, untyped<[]>([{ from: before.graph, to: next.graph, cases: {} }]))
  expect([unsafe, warnings]).toEqual([[], expect.arrayContaining([finding])])
})

it.each([
  ["an added optional field", { payload: Cart.extend({ note: z.string().optional() }) }],
  ["a new refinement that every value passes", { payload: Cart.refine(() => true) }],
  ["a removed branch", { branch: "", journal: {} }]
])("%s passes", (_, changes) => {
  expect(compare(release({}), release(changes))).toMatchObject({ problems: [], unsafe: [], unchecked: [] })
})

it("removing a field of an exit that no parent awaits is only a warning, because ended runs keep their data", () => {
  const { unsafe, warnings } = compare(release({}), release({ exit: Smaller }))
  expect([unsafe, warnings]).toMatchObject([[], [{ kind: "exit", name: "Paid" }]])
})
