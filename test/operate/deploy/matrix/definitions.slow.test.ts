/** What `sluice publish` and `sluice check --against` say about changes to phases, store keys and the release of Zod. */
import { describe, expect, it } from "vitest"
import { deployApplication } from "./applicationDeploys.ts"
import { Deploy, oldPublishedFile, verdictOf } from "./Deploy.ts"
import { type Shop, shop, task } from "./graphDeploys.ts"

describe("members of a phase that trade places", () => {
  it("fail the check although the phase can start again, because orders are charged twice", async () => {
    const { check, harms } = await deployApplication(
      "phase | the charge moves behind the review, in a phase that can start again"
    )
    expect(harms).toContainEqual(expect.stringContaining("repeats charge"))
    expect(check.stdout).toContain("unsafe: at Charge: it now comes after 'Review'")
    expect(check.code).toBe(1)
  })

  /** `Help` is the phase's target, and leads to `helpTargets`. `ownTarget` is a further target of both members. */
  const order = ([first, second]: ReadonlyArray<string>, helpTargets: string, ownTarget = "") => `
export class Order extends Workflow.durable("Order", { timeout: "9 days" })
  .signal("Stuck")
  .state("Begin", z.int(), ["${first}"])
  .state("${first}", z.int(), ["${second}"${ownTarget}])
  .state("${second}", z.int(), ["Done"${ownTarget}])
  .state("Help", z.int(), [${helpTargets}])
  .exit("Done", z.int())
  .phase("Open", ["Charge", "Review"], ["Help"])
  .start("Begin") {}
const go = (c) => Effect.succeed(Object.values(c.to)[0](1))
const members = { Charge: Order.task("Charge", go).undo(undo), Review: Order.task("Review", go) }
export const order = Order.implement({
  Begin: go,
  Help: go,
  ...Workflow.phase(Order, "Open", members, (step) => step.on({ Stuck: (c) => c.to.Help(1) }))
})`
  const checkSwap = async (helpTargets: string, ownTarget?: string) => {
    const before = order(["Charge", "Review"], helpTargets, ownTarget)
    return (await Deploy.of(before, order(["Review", "Charge"], helpTargets, ownTarget))).check()
  }

  it.each(['"Done"', '"Begin"', '"Charge"', '"Charge", "Review"'])(
    "fail the check if the phase's target leads to %s",
    async (helpTargets) => {
      const { code, stdout } = await checkSwap(helpTargets)
      expect(stdout.match(/\w+: at Charge: it now comes after/g)).toEqual(["unsafe: at Charge: it now comes after"])
      expect(code).toBe(1)
    }
  )

  it("fail the check even if the members declare that target themselves", async () => {
    expect(verdictOf(await checkSwap('"Done"', ', "Help"'))).toBe("fails")
  })
})

describe("a new store key", () => {
  it("without an initial value causes a warning, because it blocks runs", async () => {
    const { check, harms } = await deployApplication(
      "booking | a store key without an initial value is set early and read late"
    )
    expect(harms).toContainEqual(expect.stringContaining("is blocked"))
    expect(check.stdout).toMatch(/warning: .*invoice.*: it is new and has no initial value/)
    expect(check.code).toBe(0)
  })

  const withStore = (store: string): Shop => ({ declarations: `.signal("Approval").store(${store})` })

  it.each<[string, Shop, Shop, string]>([
    ["causes a warning in a new version too", {}, { ...withStore("{ n: z.int() }"), migration: "" }, "warns"],
    ["is silent with an initial value", {}, withStore("{ n: z.int() }, { n: 0 }"), "silent"],
    ["is silent once it has been deployed", withStore("{ n: z.int() }"), withStore("{ n: z.int() }"), "silent"]
  ])("%s", async (_, before, after, verdict) => {
    expect(verdictOf(await (await Deploy.of(shop(before), shop(after))).check())).toBe(verdict)
  })
})

describe("an upgrade from a release of Zod that provides no JSON Schema", () => {
  const source = (zod: string, { isMigrated = false, tail = ".undo(undo)", wait = "Open" } = {}) => `
import * as zod from "${zod}"
${isMigrated ? `import { Order1 } from "${oldPublishedFile}"` : ""}
const Cart = zod.object({ item: zod.string().regex(/^\\w+$/), note: zod.string().optional() })
export class Order extends Workflow.durable("Order", { timeout: "1 day", version: ${isMigrated ? 2 : 1} })
  .signal("Pay", Cart)
  .store({ cart: Cart })
  .state("Reserve", Cart, ["${wait}"])
  .state("${wait}", Cart, ["Paid"])
  .exit("Paid", zod.void())
  .start("Reserve") {}
export const order = Order.implement({
  Reserve: ${task("Reserve", "reserve", wait)}${tail},
  ${wait}: Order.wait("${wait}", { Pay: (c) => c.to.Paid() })
})
${isMigrated ? "export const fromV1 = Durable.migrate(Order1, Order, {})" : ""}`
  const check = async (after: string) => (await Deploy.of(source("zod/v3"), after)).check()

  it.each([false, true])("only warns (new version: %s)", async (isMigrated) => {
    const { code, stdout } = await check(source("zod", { isMigrated }))
    expect(stdout).toContain("at Open: the published file does not describe its values")
    expect(stdout).not.toMatch(/dropped|drops|example:|codec/)
    expect(code).toBe(0)
  })

  it.each([
    [{ tail: "" }, "no compensation"],
    [{ wait: "Unpaid" }, "the state no longer exists"]
  ])("still fails for a change that no value survives: %j", async (change, words) => {
    const { code, stdout } = await check(source("zod", change))
    expect(stdout).toContain(words)
    expect(code).toBe(1)
  })

  it("does not excuse a schema that really allowed any value", async () => {
    const before = source("zod").replace(/const Cart = .*/, "const Cart = zod.unknown()")
    expect((await (await Deploy.of(before, source("zod"))).check()).code).toBe(1)
  })
})

describe("`publish` points to the check, and demands no migration,", () => {
  const screened: Shop = {
    start: "Screen",
    states: { Screen: ['"Charge"', task("Screen", "screen", "Charge")] }
  }

  it.each([
    ["for a new state", shop(screened)],
    ["for a payload of another type", shop({}).replace('"Ship", z.int()', '"Ship", z.string()')]
  ])("%s", async (_, after) => {
    const deploy = new Deploy()
    await deploy.publish("v1", shop({}))
    deploy.write("next", after)
    const { code, stderr } = await deploy.sluice("publish", "next/order.js", "--out", deploy.publishedFile("v1"))
    expect(stderr).toMatch(/changed within version 1.*\n.*`sluice check --against`.*If that asks for a new version/)
    expect(stderr).not.toMatch(/version: 2|migration/)
    expect(code).toBe(0)
  })
})
