/** Rejects invalid arguments in a branch's policy, and an unhandled `BranchTimeout`. */
import { Effect } from "effect"
import { Join } from "sluice"
import { Bank, Shop, Stock } from "../right/shop.ts"

const split = Shop.split("Gather", {
  stock: ({ payload }) => Stock.use((stock) => stock.count(payload.id)),
  *paid({ payload }) {
    return yield* Bank.use((bank) => bank.charge(payload.total))
  }
})

export const typo = split.policy({ sotck: (branch) => branch.retry({ times: 2 }) }) // expect: "'sotck'", '"stock"'
export const limit = split.policy({ stock: (branch) => branch.timeout("80 milis") }) // expect: '"80 milis"'
export const option = split.policy({ stock: (branch) => branch.retry({ tims: 2 }) }) // expect: "'tims'"
export const cannot = split.policy({ paid: (branch) => branch.catchTag("OutOfStock", () => 0) }) // expect: '"OutOfStock"', '"Unpaid"'
export const late = split.policy({ stock: (branch) => branch.catch(() => [Promise.resolve(0)]) }) // expect: 'the catch of a branch returns an array of Promises'
export const nothing = split.policy({ stock: () => undefined }) // expect: 'undefined', 'Branch<'
export const called = split.policy({ stock: Effect.retry({ times: 2 }) }) // expect: 'Branch<'
export const undone = split.policy({ stock: (branch) => branch.undo({}) }) // expect: "'undo'"

const timed = split
  .policy({ stock: (branch) => branch.timeout("80 millis") })
  .join(Join.all, ({ to }) => to.Rejected("late"))
export const caught = timed.catchTag("StateTimeout", ({ to }) => to.Rejected("late")) // expect: '"StateTimeout"', '"BranchTimeout"'

const items = Shop.forEach(
  "Pack",
  ({ payload }) => payload,
  ({ item }) => item.length
)
export const noItem = items.policy((item) => item.timeout(({ itme }) => itme)) // expect: "'itme'"
export const noLimit = items.policy((item) => item.timeout(({ item }) => item.length > 3)) // expect: "'boolean'"
export const noPolicy = items.policy({ retry: { times: 2 } }) // expect: "'retry'"
