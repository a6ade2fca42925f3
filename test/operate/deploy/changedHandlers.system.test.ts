/** `sluice check --against` for a deploy that changes only branches or timers. */
import { readFileSync, writeFileSync } from "node:fs"
import { afterAll, describe, expect, it } from "vitest"
import { makeShop, removeShops, type Shop } from "./shop.ts"

afterAll(removeShops)

const moduleOf = (handler: string, { version = 1, options = "{}" } = {}) => `import { Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
const define = (version) => Workflow.define("Order", { version }).signal("Go").state("Pay", Schema.Void, ["Done"]).exit("Done").start("Pay")
export class Order extends define(${version}) {}
const [pay, done] = [async () => {}, ({ to }) => to.Done()]
export const order = Order.implement({ Pay: ${handler} }, ${options})
${version === 1 ? "" : "export const fromV1 = Durable.migrate(define(1), Order)"}`

const task = 'Order.task("Pay", done)'
const items = 'Order.forEach("Pay", () => [1], pay).join(Join.all, done)'
const split = (...names: Array<string>) =>
  `Order.split("Pay", { ${names.map((name) => `${name}: pay`)} }).join(Join.all, done)`

/** Returns `.remind` calls for the given delays, named by position. A number is a count of days, and a string is source code. */
const timers = (...limits: Array<number | string>) =>
  limits.map((limit, index) => remind(`r${index}`, typeof limit === "number" ? `"${limit} days"` : limit)).join("")
const remind = (name: string, limit = '"1 day"') => `.remind("${name}", ${limit}, ({ stay }) => stay())`
const wait = (...limits: Array<number | string>) => `Order.wait("Pay", { Go: done })${timers(...limits)}`
const computed = '() => "1 day"'

const published = async (module: string) => {
  const shop = makeShop(module)
  expect(await shop.sluice("publish", "order.ts")).toEqual({ code: 0, stdout: "", stderr: "" })
  shop.commit()
  return shop
}

const check = (shop: Shop, ...more: Array<string>) => shop.sluice("check", "order.ts", "--against", "HEAD", ...more)

/** Publishes and checks a change, as a pull request does. */
const change = async (before: string, now: string, ...more: Array<string>) => {
  const changed = (await published(before)).change(now)
  expect(await changed.sluice("publish", "order.ts")).toEqual({ code: 0, stdout: "", stderr: "" })
  return check(changed.change(now), ...more)
}

describe("checking changed timers and parallel branches", () => {
  it.each([
    ["a handler without branches to branch 'bank', branch 'log'", task, split("bank", "log")],
    ["branch 'bank' to branch 'sepa'", split("bank", "log"), split("sepa", "log")],
    ["branch 'items' to the items of a forEach", split("items"), items],
    ["the items of a forEach to a handler without branches", items, task],
    ["'mail' to 'nudge'", wait(3) + remind("mail"), wait(3) + remind("nudge")]
  ])(
    "`sluice check` fails if a change to branches or timers could make existing runs repeat or skip work (change: %s)",
    async (words, before, now) => {
      const { code, stderr, stdout } = await change(moduleOf(before), moduleOf(now))
      expect(stdout).toContain("Order, version 1 of HEAD: 1 unsafe change found\n  unsafe: at Pay: ")
      expect(stdout).toContain(`from ${words}, so`)
      expect(stdout).toContain("Add a new state for the new handler, and keep the old one")
      expect(stderr).toContain("may repeat or skip work in runs of Order")
      expect(code).toBe(1)
    }
  )

  it.each([
    ["a branch is added", split("bank"), split("log", "bank")],
    ["a branch is removed", split("bank", "log"), split("bank")],
    ["a task becomes a wait", task, wait(1)],
    ["timer delays change but keep their positions", wait(3, 7, 9), wait(2, 7, 8)],
    ["a fixed timer delay becomes a computed one", wait(3, 7), wait(3, computed)],
    ["timers are reordered, and one is added", wait(3, 7), wait(7, 1, 3)],
    ["a timer gets the delay that another had", wait(2, 6), wait(1, 2)],
    ["one of two computed timers is removed", wait(computed, computed), wait(computed)],
    ["a reminder becomes a deadline", wait(3), `${wait()}.after("3 days", done)`],
    ["one of two timers is removed", wait(3, 7), wait(7)],
    ["all timers are removed", wait(3, 7), wait()],
    [
      "a timer's date changes while another timer is infinite",
      wait("new Date(4e12)", "Infinity"),
      wait("new Date(5e12)", "Infinity")
    ]
  ])("a safe change passes the check without a warning (change: %s)", async (_, before, now) => {
    const result = await change(moduleOf(before), moduleOf(now))
    expect(result).toEqual({ code: 0, stderr: "", stdout: expect.not.stringContaining("warning") })
  })

  it("`sluice check` passes if a deploy adds a workflow state with different branches instead of editing the existing state", async () => {
    const both = moduleOf(`${split("bank")}, Transfer: ${split("sepa").replace("Pay", "Transfer")}`)
    const now = both.replace('.start("Pay")', '.state("Transfer", Schema.Void, ["Done"]).start("Transfer", "Pay")')
    const changed = (await published(moduleOf(split("bank")))).change(now)
    await changed.sluice("publish", "order.ts")
    expect(await check(changed.change(now))).toMatchObject({ code: 0, stderr: "" })
  })

  it("the Markdown report marks a deploy as unsafe if a workflow-wide reminder is renamed", async () => {
    const sharing = (name: string) => moduleOf(task, { options: `{ policy: (step) => step${remind(name)} }` })
    const { code, stdout } = await change(sharing("mail"), sharing("nudge"), "--markdown")
    expect(stdout).toContain("- unsafe: at Pay: its reminders change from 'mail' to 'nudge'")
    expect(stdout).toContain("Add a new state")
    expect(code).toBe(1)
  })

  it("`sluice check` warns without failing if a new version of a workflow renames a parallel branch", async () => {
    const { code, stdout } = await change(moduleOf(split("bank")), moduleOf(split("sepa"), { version: 2 }))
    expect(stdout).toContain("warning: at Pay: its work changes from branch 'bank' to branch 'sepa'")
    expect(code).toBe(0)
  })

  it("`sluice check` warns without failing if a timer's delay has changed harmlessly since the last `sluice publish`", async () => {
    const { code, stderr } = await check((await published(moduleOf(wait(3)))).change(moduleOf(wait(4))))
    expect(stderr).toContain("has other branches or timers than the code")
    expect(code).toBe(0)
  })

  // Earlier releases of `sluice publish` did not write them to the file.
  it("`sluice check` ignores changes to branches and timers if the file of old definitions does not record them", async () => {
    const shop = await published(moduleOf(split("bank") + timers(3, 7)))
    const file = shop.file.replace(/ts$/, "published.ts")
    writeFileSync(file, readFileSync(file, "utf8").replace(/export const handlers = .*?\n}/s, ""))
    shop.commit()
    expect(await check(shop.change(moduleOf(split("sepa") + timers(1, 3))))).toMatchObject({ code: 0, stderr: "" })
  })
})

describe("checking work that moves into or out of a child workflow", () => {
  const child = `const Payment = Workflow.durable("Payment", { timeout: "1 day" }).state("Charge", Schema.Void, ["Paid"]).exit("Paid").start("Charge")
const child = Workflow.call(Payment, () => {})
const call = Workflow.call(Payment, () => {}, { Paid: done })
export const order`
  const plain = (handler: string) => moduleOf(handler).replace("export const order", child)
  const durable = (handler: string) =>
    plain(handler).replace('define("Order", { version', 'durable("Order", { timeout: "1 day", version')
  const calling = (handler: string) => handler.replace("pay", "child")

  it.each([
    ["its work moves into", durable(task), durable("call")],
    ["its work moves out of", plain("call"), plain(task)],
    ["its work moves into", durable(items), durable(calling(items))],
    ["branch 'bank' moves into", durable(split("bank", "log")), durable(calling(split("bank", "log")))]
  ])("the check fails (change %#: %s)", async (words, before, now) => {
    const { code, stdout } = await change(before, now)
    expect(stdout).toContain(`unsafe: at Pay: ${words} a child workflow`)
    expect(code).toBe(1)
  })

  it.each([
    ["an unchanged call", "call", "call"],
    ["a call in a new branch", split("log"), calling(split("bank", "log"))]
  ])("the check passes %s", async (_, before, now) => {
    expect(await change(durable(before), durable(now))).toEqual({
      code: 0,
      stderr: "",
      stdout: expect.not.stringContaining("warning")
    })
  })

  it("the check only warns if the published file has no list of children", async () => {
    const shop = await published(durable("call"))
    const file = shop.file.replace(/ts$/, "published.ts")
    writeFileSync(file, readFileSync(file, "utf8").replace(/export const children = .*?\n}/s, ""))
    shop.commit()
    const warned = { code: 0, stderr: "", stdout: expect.stringContaining("If this call is new, its work moves into") }
    expect(await check(shop.change(durable("call")))).toEqual(warned)
    expect(await change(plain(task), plain("call"))).toEqual(warned)
  })
})
