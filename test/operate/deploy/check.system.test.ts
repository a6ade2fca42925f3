/**
 * `sluice publish` and `sluice check --against`, as the author of a change uses them.
 */
import { readFileSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { until } from "../../durable/postgres.ts"
import { installed } from "../../types/project.ts"
import { runHere } from "../cli/project.ts"
import { makeShop, orderModule, removeShops, type Shop } from "./shop.ts"

let shop: Shop
beforeAll(async () => {
  shop = makeShop(orderModule(1))
  expect(await shop.sluice("publish", "order.ts")).toEqual({ code: 0, stdout: "", stderr: "" })
  shop.commit()
})
afterAll(removeShops)

const check = (shop: Shop, ...more: ReadonlyArray<string>) =>
  shop.sluice("check", "order.ts", "--against", "HEAD", ...more)

const publishedIn = ({ file }: Shop) => readFileSync(file.replace(/ts$/, "published.ts"), "utf8")

/**
 * Renames one state, adds a required field to another state's payload, and restricts the `Approval` signal to positive
 * amounts.
 */
const changes = {
  '"Charge"': '"Pay"',
  "Charge:": "Pay:",
  "to.Charge": "to.Pay",
  '"Approve", Schema.Struct({ cents: Schema.Int })':
    '"Approve", Schema.Struct({ cents: Schema.Int, currency: Schema.String })',
  "to.Approve(payload)": 'to.Approve({ ...payload, currency: "EUR" })',
  "{ upTo: Schema.Int }": "{ upTo: Schema.Int.check(Schema.isGreaterThan(0)) }"
}

const migration = `
import * as Durable from "sluice/durable"
import { Order1 } from "./order.published.ts"
export const fromV1 = Durable.migrate(Order1, Order, {
  states: {
    Approve: ({ payload, to }) => to.Approve({ ...payload, currency: "EUR" }),
    Charge: ({ payload, to }) => to.Pay(payload)
  },
  signals: { Approval: ({ payload }) => ({ upTo: Math.max(payload.upTo, 1) }) }
})
`

/** Stores ten orders in a SQLite file. Half of them have ended, and the others wait for approval. */
const runOrders = async (file: string, filename: string) => {
  const { Order, order } = await import(file)
  const live = Durable.layer(order as never).pipe(Layer.provide(SqliteJournal.layer({ filename })))
  const running = Effect.gen(function* () {
    for (const n of Array.from({ length: 10 }).keys()) {
      const id = yield* Durable.start(Order, { cents: n * 100 + 50 } as never, { id: `o-${n}` })
      yield* until(Durable.get(Order, id), ({ status }) => status !== "running")
      if (n % 2 === 0) continue
      yield* Effect.ignore(Order.signal(id, "Approval", { upTo: 1000 }))
      yield* Durable.wait(Order, id)
    }
  })
  await Effect.runPromise(Effect.provide(running, live as never) as never)
}

describe("`sluice publish`", () => {
  it("the command writes a definitions file that lists each state with that state's schema", () => {
    expect(
      publishedIn(shop)
    ).toBe(`// Definitions whose runs may be in progress. \`npx --no sluice publish\` writes this file, and \`npx --no sluice check --against\` reads it.

import { Schema } from "effect"
import { Workflow } from "sluice"

export class Order1 extends Workflow.define("Order", { version: 1 })
  .signal("Approval", Schema.Struct({ upTo: Schema.Int }))
  .state("Check", Schema.Struct({ cents: Schema.Int }), ["Approve", "Declined"])
  .state("Approve", Schema.Struct({ cents: Schema.Int }), ["Charge", "Declined"])
  .state("Charge", Schema.Struct({ cents: Schema.Int }), ["Shipped", "Declined"])
  .exit("Shipped", Schema.String)
  .exit("Declined", Schema.String, { rollback: true })
  .start("Check") {}

// Transitions that have a compensation.
export const undone = {
  Order1: { Check: ["Approve", "Declined"] }
}

// Branches and unfinished work that have a compensation.
export const compensated = {
  Order1: { Check: [["unfinished"]] }
}

// Branches of each handler, and its timers in milliseconds.
export const handlers = {
  Order1: { Check: {}, Approve: { timers: [86400000] }, Charge: {} }
}

// Handlers and branches that call a child workflow.
export const children = {
  Order1: {}
}

// Format in which each definition was published.
export const formats = {
  Order1: 2
}
`)
  })

  it("`check --against` passes if the code has not changed since `sluice publish` saved its definitions", async () => {
    expect(await check(shop)).toEqual({
      code: 0,
      stdout:
        "Order, version 1 of HEAD: all its runs can continue\n  5 of 8 parts match by their schemas, 3 were tested with example values\n",
      stderr: ""
    })
  })
})

describe("a workflow without exits", () => {
  it("`check --against` detects an incompatible payload change in a workflow that never ends", async () => {
    const lamp = (colour: string) => `import { Schema } from "effect"
import { Workflow } from "sluice"
export class Lamp extends Workflow.define("Lamp")
  .signal("Toggle")
  .state("Off", Schema.Void, ["On"])
  .state("On", Schema.${colour}, ["Off"])
  .start("Off") {}
export const lamp = Lamp.implement({
  Off: Lamp.wait("Off", { Toggle: ({ to }) => to.On("red" as never) }),
  On: Lamp.wait("On", { Toggle: ({ to }) => to.Off() })
})
`
    const shop = makeShop(lamp("String"))
    expect((await shop.sluice("publish", "order.ts")).stderr).toBe("")
    shop.commit()
    expect(await check(shop)).toMatchObject({ code: 0, stderr: "" })
    const changed = await check(shop.change(lamp("Int")))
    expect(changed.code).toBe(1)
    expect(changed.stdout).toContain("at On")
  })
})

describe("`sluice check --against`", () => {
  it("a breaking change fails the check, which prints example values and a migration template", async () => {
    const changed = shop.change(orderModule(1, changes))
    const { code, stderr, stdout } = await check(changed)
    expect({ code, stderr }).toEqual({
      code: 1,
      stderr: `\nERROR\n  '${changed.file}' could not continue runs of Order\n`
    })
    expect(stdout).toMatchInlineSnapshot(`
      "Order, version 1 of HEAD: its runs could not continue, for 3 reasons
        at Approve       Missing key at ["currency"]
                         example: {"cents":0}
        at Charge        the state no longer exists
                         example: {"cents":0}
        signal Approval  Expected a value greater than 0 at ["upTo"]
                         example: {"upTo":0}
        2 of 8 parts match by their schemas, 6 were tested with example values

      Give 'Order' \`{ version: 2 }\`, and add this migration to the option \`migrations\` of \`Durable.layer\`:

      export const fromV1 = Durable.migrate(Order1, Order, {
        states: {
          Approve: () => { throw new Error("Write ({ payload, to }) => to.State(newPayload)") },
          Charge: () => { throw new Error("Write ({ payload, to }) => to.State(newPayload)") }
        },
        signals: {
          Approval: () => { throw new Error("Write ({ payload }) => newPayload") }
        }
      })
      "
    `)
  })

  // Zod schemas suggest that the application uses the Promise API.
  it("the advice on migrations mentions the Promise API's `open` function if the workflow uses Zod schemas", async () => {
    const withZod = (version: number) =>
      orderModule(version, { "Schema.String": "z.string()" }, 'import { z } from "zod"')
    const first = makeShop(withZod(1))
    symlinkSync(installed("zod"), join(first.file, "../node_modules/zod"), "dir")
    await first.sluice("publish", "order.ts")
    first.commit()
    const { stdout } = await check(first.change(withZod(2)))
    expect(stdout).toContain("to the option `migrations` of `open` or `Durable.layer`:")
  })

  // An async handler suggests that the application uses the Promise API.
  it("the advice on migrations mentions the Promise API's `open` function if the workflow has an async handler", async () => {
    const { stdout } = await check(shop.change(orderModule(2, { "Charge: (": "Charge: async (" })))
    expect(stdout).toContain("to the option `migrations` of `open` or `Durable.layer`:")
  })

  it("the check reports that it is incomplete if the Git revision has no published definitions", async () => {
    const unpublished = makeShop(orderModule(1))
    unpublished.commit()
    await unpublished.sluice("publish", "order.ts")
    expect(await check(unpublished)).toMatchObject({
      code: 3,
      stderr: expect.stringContaining("The check is incomplete")
    })
  })

  it("`--markdown` with `--db` prints a pull request comment that includes the effect on existing runs", async () => {
    const database = join(shop.file, "../orders.db")
    await runOrders(shop.file, database)
    const changed = shop.change(orderModule(1, changes))
    const { stdout } = await check(changed, "--markdown", "--db", database)
    await expect(stdout).toMatchFileSnapshot("comment.md")
  })

  it("an incompatible change passes the check if it has a migration and `sluice publish` has recorded the new version", async () => {
    const changed = shop.change(orderModule(2, changes, migration))
    const { code, stderr, stdout } = await check(changed)
    expect(stdout).toContain("Order, version 1 of HEAD: all its runs can continue")
    expect({ code, stderr }).toEqual({
      code: 1,
      stderr: `\nERROR\n  '${changed.file.replace(/ts$/, "published.ts")}' is out of date: run \`npx --no sluice publish ${changed.file}\`, and commit it\n`
    })

    expect(await changed.sluice("publish", "order.ts")).toEqual({ code: 0, stdout: "", stderr: "" })
    const next = changed.change(orderModule(2, changes, migration))
    expect(await check(next)).toMatchObject({ code: 0, stderr: "" })
    expect(publishedIn(next).match(/^export class \w+/gm)).toEqual(["export class Order1", "export class Order2"])
  })

  it("the check reports a transition whose compensation has been removed", async () => {
    const changed = shop.change(orderModule(1, { ".undo(() => Effect.void)": "" }))
    expect((await check(changed)).stdout).toContain(
      "transition from Check to Approve   the code has no compensation for it any more"
    )
  })

  it("the check fails if `--against` names neither a file nor a Git revision", async () => {
    expect(await shop.sluice("check", "order.ts", "--against", "nowhere")).toEqual({
      code: 1,
      stdout: "",
      stderr: "\nERROR\n  'nowhere' is neither a file nor a Git revision: fetch it first, or check its name\n"
    })
  })
})

describe("the durable-orders example", () => {
  it("`sluice check --against` finds the example's workflow compatible with the definitions in its `order.published.ts`", async () => {
    const directory = join(import.meta.dirname, "../../../examples/durable-orders")
    const published = join(directory, "order.published.ts")
    const { code, stderr } = await runHere(directory, ["check", "order.ts", "--against", published])
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" })
  })
})
