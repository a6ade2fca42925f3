/** Inside `store.update`, a row from an earlier `store.get` is the row in the list, which can lose a transfer. */
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import * as z from "zod"

const Account = z.object({ cents: z.int(), bonus: z.object({ points: z.int() }) })
type Account = z.infer<typeof Account>
type Transfer = (from: Account, to: Account, earlier: Account) => Array<Account> | undefined

class Close extends Workflow.durable("Close", { timeout: "1 day" })
  .store({ accounts: z.array(Account) }, { accounts: [70, 5].map((cents) => ({ cents, bonus: { points: 1 } })) })
  .state("Move", z.void(), ["Moved"])
  .exit("Moved", z.array(z.int()))
  .start("Move") {}

/** Executes more runs than are watched, and checks that they all end with the same balances. */
const warningsOf = async (balances: ReadonlyArray<number>, transfer: Transfer): Promise<ReadonlyArray<string>> => {
  const warnings: Array<string> = []
  const warn = (line: string) => void warnings.push(line)
  const close = Close.implement({
    Move: async ({ store, to }) => {
      const earlier = (await store.get("accounts"))[0]!
      const accounts = await store.update("accounts", (all) => transfer(all[0]!, all[1]!, earlier) ?? all)
      return to.Moved([...accounts, earlier].map(({ cents }) => cents))
    }
  })
  await using runs = await open(close, { journal: MemoryJournal.layer, logger: { info: () => {}, warn, error: warn } })
  for (let n = 0; n < 22; n++) expect((await runs.wait(await runs.start())).payload).toEqual([...balances, 70])
  return warnings
}

it("a callback that reads an earlier row's field after changing it gets one warning", async () => {
  const warnings = await warningsOf([0, 5], (from, to, earlier): undefined => {
    from.cents -= earlier.cents
    to.cents += earlier.cents
  })
  expect(warnings).toEqual([expect.stringContaining("callback for 'accounts' changes 'cents' and then reads it")])
})

it("the warning also covers a nested field", async () => {
  const warnings = await warningsOf([70, 5], (from, to, earlier): undefined => {
    from.bonus.points = 0
    to.bonus.points += earlier.bonus.points
  })
  expect(warnings).toEqual([expect.stringContaining("changes 'points'")])
})

it.each<readonly [string, Transfer]>([
  [
    "saves the amount first",
    (from, to, { cents }): undefined => {
      from.cents -= cents
      to.cents += cents
    }
  ],
  [
    "returns new objects",
    (from, to, earlier) => [
      { ...from, cents: 0 },
      { ...to, cents: to.cents + earlier.cents }
    ]
  ],
  [
    "freezes its rows",
    (from, to) => [
      { ...Object.freeze(from), cents: 0 },
      { ...Object.freeze(to), cents: to.cents + from.cents }
    ]
  ],
  [
    "clones a row by its descriptors",
    (from, to, earlier) => {
      const clone: Account = Object.create(Object.prototype, Object.getOwnPropertyDescriptors(from))
      clone.cents = 0
      return [clone, { ...to, cents: to.cents + earlier.cents }]
    }
  ]
])("a callback that %s moves the money without a warning", async (_, transfer) =>
  expect(await warningsOf([0, 75], transfer)).toEqual([])
)
