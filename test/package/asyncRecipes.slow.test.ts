/** Runs the programs of `docs/recipes.md` that use async functions and `open`, in virtual time. */
import * as Durable from "sluice/durable"
import { open } from "sluice/promise"
import { beforeEach, describe, expect, it, onTestFinished } from "vitest"
import { virtualTime } from "../support/virtualTime.ts"
import { evaluateRecipe, type Untyped } from "./recipes.ts"

let time: Awaited<ReturnType<typeof virtualTime>>
beforeEach(async () => {
  time = await virtualTime()
})

/** Starts a recipe as a simulated process. `stop` closes its workflows in the reverse order, and keeps the journal. */
const launch = async (heading: string, declared: object, edit?: (section: string) => string): Promise<Untyped> => {
  const program = await evaluateRecipe(heading, { ...declared, SqliteJournal: { layer: () => time.journal } }, edit)
  const stop = async () => {
    for (const value of Object.values<Untyped>(program).reverse()) await value.close?.()
  }
  onTestFinished(stop)
  return { ...program, stop }
}

describe("the payment webhook recipe", () => {
  const heading = "A webhook with the provider's id"
  const createPayment = (cents: number) => time.sleep("5 seconds").then(() => `p-${cents}`)

  it("a webhook reaches the order's run once, even if it arrives twice before the run starts", async () => {
    const first = await launch(heading, { createPayment })
    await first.receive("p-1", true)
    await first.receive("p-1", true)
    await time.pass(10, "1 second")
    await first.stop()

    const { orders, payments, receive } = await launch(heading, { createPayment })
    const id = await orders.start(1)
    await time.pass(30, "1 second")
    expect((await orders.get(id)).state).toBe("Paid")
    await receive("p-1", true)
    expect(await payments.list()).toMatchObject([{ state: "Delivered" }])
  })

  it("a payment's run ends in the `Unclaimed` state when no order is waiting for that payment", async () => {
    const { orders, payments, receive } = await launch(heading, { createPayment })
    const [paid, unpaid] = [await orders.start(1), await orders.start(2)]
    await time.pass(10, "1 second")
    await receive("p-1", true)
    await time.pass(2, "1 second")
    await receive("p-9", true)
    await time.pass(4, "1 day")
    await receive("p-2", true)
    await time.pass(4, "1 day")
    expect((await orders.get(paid)).state).toBe("Paid")
    expect((await orders.get(unpaid)).state).toBe("Unpaid")
    for (const id of ["p-2", "p-9"]) expect(await payments.get(id)).toMatchObject({ state: "Unclaimed", payload: true })
  })

  it("a result reaches its order after an outage of the journal", async () => {
    let outages = 2
    const client = async (...args: ReadonlyArray<Untyped>) => {
      const runs: Untyped = await open.client(args[0], args[1])
      const signal = (id: string, sent: object) =>
        outages-- > 0 ? Promise.reject(new Durable.JournalUnavailable({ reason: "down" })) : runs.signal(id, sent)
      return { signal, close: runs.close }
    }
    const flakyOpen = Object.assign(open.bind(undefined), { client })
    const { orders, receive } = await launch(heading, { createPayment, open: flakyOpen })
    const id = await orders.start(1)
    await receive("p-1", true)
    await time.pass(15, "1 second")
    expect([(await orders.get(id)).state, outages]).toEqual(["Paid", -1])
  })
})

describe("the recipe for approval by email link", () => {
  const signatures = new Map<string | null, string | null>()
  const mail = (_: string, link: string) => {
    const { searchParams } = new URL(link)
    signatures.set(searchParams.get("id"), searchParams.get("signature"))
    return time.sleep("1 second")
  }
  const approval = () => launch("An approval by link", { mail, secret: "secret" })

  it("the first click on a valid link decides the approval, and forged links are rejected", async () => {
    const first = await approval()
    for (const id of ["a", "b"]) await first.expenses.start("ada@example.com", { id })
    await time.pass(2, "100 millis")
    for (const wrong of ["", "é".repeat(43), signatures.get("b")])
      expect(await first.click("a", wrong, "rejected")).toBe("forged")
    const early = ["approved", "rejected"].map((decision) => first.click("a", signatures.get("a"), decision))
    await time.pass(5, "1 second")
    expect(await Promise.all(early)).toEqual(["approved", "approved"])
    await first.stop()

    const { click, expenses } = await approval()
    expect(await click("a", signatures.get("a"), "rejected")).toBe("approved")
    expect(await expenses.wait("a")).toMatchObject({ _tag: "Decided", payload: "approved" })
  })

  it("an approval link expires after three days, even if no process was running at the deadline", async () => {
    const first = await approval()
    await first.expenses.start("ada@example.com", { id: "a" })
    await time.pass(5, "1 second")
    await first.stop()
    await time.pass(1, "3 days")

    const { click, expenses } = await approval()
    for (const _ of [1, 2]) expect(await click("a", signatures.get("a"), "approved")).toBe("expired")
    expect((await expenses.wait("a"))._tag).toBe("Expired")
  })
})

it("the concurrency limit recipe counts only executing runs, not runs that are waiting or have failed", async () => {
  const minutes: Array<number> = []
  const draw = async () => {
    const count = minutes.push(Math.floor(time.now() / 60_000))
    await time.sleep("1 minute")
    if (count === 1) throw new Error("broken")
    return "file"
  }
  const { jobs } = await launch("A limit that waiting runs do not use up", { draw })
  for (const id of ["a", "b", "c", "d", "e"]) await jobs.start({ customer: "Ada" }, { id })
  await time.pass(40, "5 seconds")
  expect(minutes).toEqual([0, 0, 1, 1, 2])
  expect(await jobs.counts({ state: "Review" })).toMatchObject({ waiting: 4 })
  await jobs.signal("e", { signal: "Accept" })
  expect((await jobs.wait("e"))._tag).toBe("Accepted")
})

it("without its catch, the concurrency limit recipe blocks two runs, which keep their slots until they end", async () => {
  let calls = 0
  const draw = async () => (++calls <= 2 ? Promise.reject(new Error("broken")) : "file")
  const withoutCatch = (section: string) =>
    section.replace(".catch(({ to }) => to.Broken())", "").replace("tags:", "logger: false, tags:")
  const { jobs, renders } = await launch("A limit that waiting runs do not use up", { draw }, withoutCatch)
  for (const id of ["a", "b", "c"]) await jobs.start({ customer: "Ada" }, { id })
  await time.pass(60, "1 minute")
  expect(await renders.counts()).toMatchObject({ blocked: 2, queued: 1 })

  await jobs.cancel("a")
  await time.pass(10, "5 seconds")
  expect((await jobs.get("c")).state).toBe("Review")
})

it("the debounce recipe mails a batch of edits a minute after the last, or ten minutes after the first", async () => {
  const sent: Array<unknown> = []
  const mail = (_: string, changes: ReadonlyArray<string>) => {
    sent.push([time.now() / 1000, changes.join("")])
    return time.sleep("40 seconds")
  }
  const { change } = await launch("A debounce", { mail })
  for (const letter of "abcdefghijklmnop") {
    await change("d-1", letter)
    await time.pass(9, "5 seconds")
  }
  await time.pass(30, "5 seconds")
  expect(sent).toEqual([
    [600, "abcdefghijklmn"],
    [735, "op"]
  ])
})

it("the batch recipe saves each key's events once and in order, when it has 100 or after five seconds", async () => {
  const saved = new Map<string, unknown>()
  const save = async (events: ReadonlyArray<string>, key: string) => void saved.set(key, [time.now() / 1000, events])
  const events = Array.from({ length: 250 }, (_, index) => `${index}`)
  const { add, stop } = await launch("Batches of events", { save })
  for (const event of events) await add("a", event)
  await time.pass(2, "1 second")
  await add("b", "other")
  await time.pass(0, "1 second")
  await stop()

  await launch("Batches of events", { save })
  await time.pass(10, "1 second")
  expect([...saved.values()]).toEqual([
    [0, events.slice(0, 100)],
    [0, events.slice(100, 200)],
    [5, events.slice(200)],
    [7, ["other"]]
  ])
})

describe("the recipe for one run for each key", () => {
  /** Pushes two versions of a site during one build, one of another site, and a third when both are idle. */
  const finishedBuilds = async (edit?: (section: string) => string): Promise<Array<string>> => {
    const built: Array<string> = []
    const build = (site: string, version: string, signal: AbortSignal) =>
      time.sleep("10 seconds", signal).then(() => void built.push(site + version))
    const { push } = await launch("One run for each key", { build }, edit)
    for (const [site, version] of ["a1", "b1", "a2"]) {
      await push(site, version)
      await time.pass(2, "1 second")
    }
    await time.pass(15, "1 second")
    await push("a", "3")
    await time.pass(15, "1 second")
    return built
  }

  it("a new version replaces only its own site's build", async () => {
    expect(await finishedBuilds()).toEqual(["b1", "a2", "a3"])
  })

  it("a new version is skipped during a build if `.on` returns `stay()`", async () => {
    const skip = (section: string) => section.replace(/\.on\(.*/, ".on({ Push: ({ stay }) => stay() })")
    expect(await finishedBuilds(skip)).toEqual(["a1", "b1", "a3"])
  })
})
