/** Deploys that harm no run and have always passed `sluice check --against`. A stricter check must still pass them. */
import { readFileSync, writeFileSync } from "node:fs"
import { Effect } from "effect"
import { describe, expect, it, vi } from "vitest"
import { withoutPlaceholders } from "../../../../src/operate/deploy/schemaCode.ts"
import { deployApplication } from "./applicationDeploys.ts"
import { Deploy, type Outcome, verdictOf } from "./Deploy.ts"
import { approve, deployGraphs, prepareGraphs, type Shop, task } from "./graphDeploys.ts"
import { toCase } from "./schemaChanges.ts"
import { deploySchemas, prepareSchemas, type Slot } from "./schemaDeploys.ts"

const expectHarmlessAndPassed = ({ check, harms }: Outcome) => {
  expect(harms).toEqual([])
  expect(check.code, check.stdout + check.stderr).toBe(0)
}

describe("schemas with patterns and functions", () => {
  const zip = '[{ f: "10115" }]'
  const digits = "regex(/^\\d+$/)"
  const isDigits = "refine((text) => /^\\d+$/.test(text))"
  const like = "((pattern) => (text) => pattern.test(text))"
  const rejectIf = (condition: string) =>
    `superRefine((text, context) => { if (${condition}) context.addIssue("invalid") })`
  const soon = "f: z.int().refine((time) => time > Date.now() && time < Date.now() + 600_000)"
  const withFallback = 'f: z.string().regex(/^\\d{5}$/).catch("")'
  const anyCase = "f: z.string().regex(/^[a-z]{3}$/i)"
  const lookahead = "f: z.string().regex(/^(?=.*\\d)[\\w\\-]{4,}$/)"
  const [card, iban] = [
    'z.object({ t: z.literal("card"), n: z.string().regex(/^\\d{4}$/) })',
    'z.object({ t: z.literal("iban"), n: z.string().regex(/^DE\\d{4}$/) })'
  ]
  // biome-ignore format: One change per line is easier to scan.
  const changes: ReadonlyArray<readonly [string, string, string, string, Slot, string?]> = [
    ["a looser pattern", "f: z.string().regex(/^\\d{5}$/)", "f: z.string().regex(/^\\d{4,5}$/)", zip, "payload"],
    ["the same pattern in other words", "f: z.string().regex(/^\\d{5}$/)", "f: z.string().regex(/^[0-9]+$/).regex(/^.{5}$/)", zip, "input"],
    ["a pattern that now ignores case", "f: z.string().regex(/^[a-z]{3}$/)", anyCase, '[{ f: "eur" }]', "store"],
    ["a refinement becomes a pattern", `f: z.string().${isDigits}`, `f: z.string().${digits}`, zip, "payload"],
    ["a refinement gets a pattern that it implies", `f: z.string().${isDigits}`, `f: z.string().${digits}.${isDigits}`, zip, "payload"],
    ["a refinement gets a pattern that aborts", `f: z.string().${isDigits}`, `f: z.string().regex(/^\\d+$/, { abort: true }).${isDigits}`, zip, "payload"],
    ["a refinement of keys gets a pattern", `f: z.record(z.string().${isDigits}, z.int())`, `f: z.record(z.string().${digits}.${isDigits}, z.int())`, "[{ f: { 1: 1 } }]", "store"],
    ["a refinement gets a template", `f: z.string().${isDigits}`, `f: z.templateLiteral([z.string().${digits}]).${isDigits}`, zip, "payload"],
    ...(["payload", "input", "signal", "store"] as const).map((slot) => [`a pattern demands what a conversion ensures (${slot})`, "f: z.string().regex(/^[a-z]+$/i).toLowerCase()", "f: z.string().regex(/^[a-z]+$/).toLowerCase()", '[{ f: "ada" }]', slot] as const),
    ["an object's refinement becomes a field's pattern", "f: z.object({ a: z.string() }).refine(({ a }) => /^\\d+$/.test(a))", `f: z.object({ a: z.string().${digits} })`, '[{ f: { a: "1" } }]', "store"],
    ["one of two refinements becomes a pattern", `f: z.string().${isDigits}.refine((text) => text !== "0")`, `f: z.string().${digits}.refine((text) => text !== "0")`, zip, "payload"],
    ["a rule moves out of a refinement that stays", 'f: z.string().refine((text) => /^\\d+$/.test(text) && text !== "0")', `f: z.string().${digits}.refine((text) => text !== "0")`, zip, "payload"],
    ["a rule moves out of a superRefine that stays", `f: z.string().${rejectIf('!/^\\d+$/.test(text) || text === "0"')}`, `f: z.string().${digits}.${rejectIf('text === "0"')}`, zip, "input"],
    ["a rule moves from a refinement into an existing pattern", `f: z.string().${digits}.refine((text) => text.length === 5 && text !== "00000")`, 'f: z.string().regex(/^\\d{5}$/).refine((text) => text !== "00000")', zip, "store"],
    ["a rule moves out of a refinement's outer variable", `f: z.string().refine(${like}(/^\\d+$/))`, `f: z.string().${digits}.refine(${like}(/./))`, zip, "payload"],
    ["a rule moves out of a bound refinement", "f: z.string().refine(RegExp.prototype.test.bind(/^[1-9]\\d*$/))", `f: z.string().${digits}.refine(RegExp.prototype.test.bind(/^[^0]/))`, zip, "payload"],
    ["a conversion becomes a pattern, and another is added", "f: z.string().regex(/^[a-z]+$/i).toLowerCase()", "f: z.string().regex(/^[a-z]+$/).trim()", '[{ f: "ada" }]', "store"],
    ["one of two conversions becomes a pattern", "f: z.string().regex(/^[a-z]+$/i).toLowerCase().trim()", "f: z.string().regex(/^[a-z]+$/).trim()", '[{ f: "ada" }]', "store"],
    ["a check of a property becomes a pattern", 'f: z.string().check(z.property("length", z.number().min(3)))', "f: z.string().regex(/.{3}/s)", zip, "payload"],
    ["a sticky pattern becomes an anchored one", "f: z.string().regex(/\\d+/y)", "f: z.string().regex(/^\\d+/)", zip, "payload"],
    ["a pattern moves out of a pipe", `f: z.string().pipe(z.string().${digits})`, `f: z.string().${digits}`, zip, "payload"],
    ["a conversion becomes a pattern", "f: z.string().toLowerCase()", "f: z.string().lowercase()", zip, "payload"],
    ["a pattern becomes a refinement", `f: z.string().${digits}`, `f: z.string().${isDigits}`, zip, "signal"],
    ["the members of a union trade places", `f: z.discriminatedUnion("t", [${card}, ${iban}])`, `f: z.discriminatedUnion("t", [${iban}, ${card}])`, '[{ f: { t: "card", n: "1234" } }]', "payload"],
    ["a new refinement, which stored values are spared", "f: z.int()", "f: z.int().refine((n) => n > 100)", "[{ f: 1 }]", "store"],
    ["a refinement that depends on the time", soon, soon, "[{ f: Date.now() + 300_000 }]", "signal"],
    ["a pattern with a fallback, in a new version", withFallback, withFallback, '[{ f: "" }]', "payload", ""],
    ["a pattern that ignores case, in a new version", anyCase, anyCase, '[{ f: "EUR" }]', "payload", ""],
    ["a new field beside a lookahead", lookahead, `${lookahead}, g: z.int().optional()`, '[{ f: "ab-1" }]', "result"],
    ["a normalizing transform", "f: z.string()", "f: z.string().trim().toLowerCase()", '[{ f: "ada" }]', "store"]
  ]
  it.each(changes.map((change) => [change[0], change] as const))("%s passes", async (_, change) => {
    const [what, before, after, values, slot, convert] = change
    expectHarmlessAndPassed(await deploySchemas(toCase("zod", "pattern", [what, before, after, values], slot, convert)))
  })

  it("a migration beside a filter of Effect passes", async () => {
    const filtered = "f: Schema.String.check(Schema.makeFilter((text) => text.length > 2))"
    const change = ["", filtered, `${filtered}, g: Schema.Int`, zip] as const
    expectHarmlessAndPassed(
      await deploySchemas(toCase("effect", "plain", change, "payload", "(v) => ({ ...v, g: 1 })"))
    )
  })
})

describe("transitions", () => {
  const read = (next: string) => [`"${next}"`, `(c) => Effect.succeed(c.to.${next}(c.payload))`] as const
  const charge = (state: string, ...targets: Array<string>) =>
    [targets.map((name) => `"${name}"`).join(), `${task(state, "charge", targets[0]!)}.undo(undo)`] as const
  const wait = (state: string, next: string) =>
    [`"${next}", "Expired"`, approve(undefined, undefined, state, next)] as const
  const wayBack: Shop = { states: { Approve: ['"Ship", "Charge", "Expired"', approve()] } }
  const loop = { Ship: ['"Done", "Charge"', task("Ship", "ship", "Done")] } as const
  const late = { Approve: wait("Approve", "Charge"), Charge: charge("Charge", "Ship") }

  // biome-ignore format: One change per line is easier to scan.
  it.each<readonly [string, string, Shop, Shop]>([
    ["two steps that only read trade places in a new version", "warns", { start: "Rate", states: { Rate: read("Stock"), Stock: read("Charge") } }, { migration: "", start: "Stock", states: { Stock: read("Rate"), Rate: read("Charge") } }],
    ["a way back to the charge is added", "silent", {}, wayBack],
    ["a way back is removed", "silent", wayBack, {}],
    ["a loop begins at another state", "silent", { states: loop }, { states: loop, start: "Approve" }],
    ["a loop begins at another state, and gets another way to roll back", "silent", wayBack, { start: "Approve", states: { ...wayBack.states, Charge: charge("Charge", "Approve", "Expired") } }],
    ["a shortcut passes the approval", "silent", {}, { states: { Charge: charge("Charge", "Approve", "Ship") } }],
    ["a new state follows the charge", "silent", {}, { states: { Charge: charge("Charge", "Screen"), Screen: read("Approve") } }],
    ["a new state comes first", "silent", {}, { start: "Screen", states: { Screen: read("Charge") } }],
    ["a renamed state has the same timers", "silent", {}, { migration: "states: { Approve: (c) => c.to.Review(c.payload) }", states: { Charge: charge("Charge", "Review"), Approve: undefined, Review: wait("Review", "Ship") } }],
    ["a new version accepts a new order", "warns", {}, { migration: "", start: "Approve", states: late }],
    ["a factory has not changed", "unsure", { isFactory: true }, { isFactory: true }]
  ])("if %s, the check does not fail, and its verdict is: %s", async (_, verdict, before, after) => {
    const check = await (await prepareGraphs(before, after)).check()
    expect(verdictOf(check), check.stdout).toBe(verdict)
  })

  it.each<readonly [string, Shop, Shop]>([
    [
      "behind",
      {},
      { start: 'Review", "Charge', states: { Review: wait("Review", "Pay"), Pay: charge("Pay", "Ship") } }
    ],
    [
      "before",
      { start: "Approve", states: late },
      { start: 'Pay", "Approve', states: { ...late, Pay: charge("Pay", "Review"), Review: wait("Review", "Ship") } }
    ]
  ])("copies of both states move the charge %s the approval, without harm or a warning", async (_, before, after) => {
    const { check, harms } = await deployGraphs(before, after)
    expect([harms, verdictOf(check)]).toEqual([[], "silent"])
  })

  it("if a fallback provider becomes the first choice, each order pays once, but the check asks for a new version", async () => {
    const pay = (state: string, otherwise: string) => `Order.task("${state}", (c) =>
      c.payload === "${state}" ? Effect.succeed(c.to.${otherwise}(c.payload)) : Effect.as(work("pay", c), c.to.Ship(c.payload))
    ).undo(undo)`
    const code = (first: string, second: string) => `
      export class Order extends Workflow.durable("Order", { timeout: "30 days" })
        .state("${first}", z.string(), ["Ship", "${second}"]).state("${second}", z.string(), ["Ship", "Declined"])
        .state("Ship", z.string(), ["Done"]).exit("Done").exit("Declined", z.string()).start("${first}") {}
      export const order = Order.implement({
        ${first}: ${pay(first, second)}, ${second}: ${pay(second, "Declined")}, Ship: (c) => Effect.as(work("ship", c), c.to.Done())
      })`
    const deploy = await Deploy.of(code("Card", "Wallet"), code("Wallet", "Card"))
    const orders = [
      { id: "in-card", declinedBy: "nobody", step: "pay" },
      { id: "in-wallet", declinedBy: "Card", step: "pay" },
      { id: "in-ship", declinedBy: "Card", step: "ship" }
    ]
    await deploy.playReleases(function* (old, now) {
      for (const { declinedBy, id, step } of orders) {
        deploy.world.unanswered.add(`${id} ${step}`)
        yield* old.start(id, declinedBy)
      }
      yield* old.work("1 second")
      deploy.world.unanswered.clear()
      yield* now.work("1 minute")
    })
    for (const { id } of orders) expect(deploy.world.inEffect(id)).toEqual({ pay: 1, ship: 1 })
    expect(await deploy.check()).toMatchObject({ code: 1, stdout: expect.stringContaining("`{ version: 2 }`") })
  })

  it("after a rolling deploy that adds a state and an enum member, every run ends", async () => {
    const code = (plans: string, first: string) => `const Plan = z.object({ plan: z.enum([${plans}]) })
      export class Order extends Workflow.durable("Order", { timeout: "7 days" }).signal("Go")
        .state("Start", Plan, ["${first}"])${first === "Hold" ? "" : '.state("Screen", Plan, ["Hold"])'}
        .state("Hold", Plan, ["Done"]).exit("Done").start("Start") {}
      export const order = Order.implement({
        Start: (c) => c.to.${first}(c.payload),
        ${first === "Hold" ? "" : 'Screen: Order.wait("Screen", { Go: (c) => c.to.Hold(c.payload) }),'}
        Hold: Order.wait("Hold", { Go: (c) => c.to.Done() })
      })`
    const deploy = await Deploy.of(code('"free"', "Hold"), code('"free", "team"', "Screen"))
    const statuses = await deploy.playReleases(function* (old, now) {
      const ids = ["free", "team"]
      for (const id of ids) yield* now.start(id, { plan: id })
      yield* now.work("1 second")
      for (const id of [...ids, ...ids]) yield* old.signal(id, "Go")
      yield* old.work("1 minute")
      yield* now.work("10 minutes")
      return yield* Effect.forEach(ids, (id) => now.statusOf(id))
    })
    expect([statuses, (await deploy.check()).code]).toEqual([["done", "done"], 0])
  })
})

describe("whole applications", () => {
  it.each([
    "phase | copies with a dated reminder and then a deadline, to a phase",
    "phase | copies with a deadline and then a reminder after a day, to a phase",
    "phase | copies with the deadline first, to a phase with the signal first",
    "phase | both dates beside each other move",
    "phase | a grace period: the reminder takes the deadline's date",
    "phase | rename a phase",
    "booking | a new store key without an initial value is set and read late",
    "expense | the manager's wait becomes an automatic approval"
  ])("%s", async (name) => expectHarmlessAndPassed(await deployApplication(name)))
})

describe("published files", () => {
  const unchanged = (schema: string, slot: Slot = "payload") =>
    prepareSchemas({ before: `const S = ${schema}`, after: `const S = ${schema}`, values: "[]", slot })
  const edit = (file: string, change: (code: string) => string) => {
    const code = readFileSync(file, "utf8")
    expect(change(code)).not.toBe(code)
    writeFileSync(file, change(code))
  }
  const euros =
    "z.codec(z.int(), z.number(), { decode: (cents) => cents / 100, encode: (euros) => Math.round(euros * 100) })"

  it.each([
    ["payload", `z.object({ zip: z.string().regex(/^\\d{5}$/), euros: ${euros} })`],
    ["result", `z.object({ euros: ${euros} })`]
  ] as const)("a file from 0.9.0, which has no patterns, passes in silence (%s: %s)", async (slot, schema) => {
    const deploy = await unchanged(schema, slot)
    const code = readFileSync(deploy.publishedFile("v1"), "utf8").replace(/\/\/ Patterns and[\s\S]*?\n\n/, "")
    expect(code).not.toContain("patterns")
    // Node loads a file only once, so each state of the project gets a folder.
    for (const folder of ["v1", "v2"]) writeFileSync(deploy.publishedFile(folder), code)
    const check = await deploy.check()
    expect([verdictOf(check), check.stderr], check.stdout).toEqual(["silent", ""])
    expect(await deploy.sluice("publish", "v2/order.js")).toEqual({ code: 0, stdout: "", stderr: "" })
  })

  it.each([
    ["ulid", "z.ulid()", (code: string) => code.replaceAll("^[0-7]", "^[0-9]")],
    // Zod 4.3 had lookaheads in this pattern, so no samples showed that the schema has other patterns too.
    [
      "email",
      "z.object({ id: z.ulid(), to: z.email() })",
      (code: string) => withoutPlaceholders(code).replaceAll("^(?:[A-Za-z0-9_", "^(?!@)(?:[A-Za-z0-9_")
    ],
    ["email", "z.email()", (code: string) => code.replaceAll("[A-Za-z]{2,}$", "[A-Za-z]{1,}$")]
  ])("if an upgrade of Zod makes the format %s stricter, the check only warns", async (name, schema, loosen) => {
    const deploy = await unchanged(`z.object({ f: ${schema} })`)
    for (const folder of ["v1", "v2"]) edit(deploy.publishedFile(folder), loosen)
    const { code, stdout } = await deploy.check()
    expect(stdout).toContain(`warning: at Hold: this release of Zod defines the format '${name}' differently`)
    expect(code).toBe(0)
  })

  it.each([
    'z.object({ id: z.string().startsWith("ord_"), key: z.uuid().default(() => crypto.randomUUID()) })',
    'z.object({ id: z.string().startsWith("ord_"), at: z.iso.datetime().default(() => new Date().toISOString()) })',
    "z.object({ year: z.int().min(2000).max(2100).refine((year) => year >= new Date().getFullYear()) })",
    `z.object({ euros: ${euros} })`
  ])("unchanged code publishes the same file in any year, and the check is silent: %s", async (schema) => {
    const deploy = new Deploy()
    const code = `const Bill = ${schema}
      export class Order extends Workflow.durable("Order", { timeout: "7 days" }).state("Pay", Bill, ["Paid"]).exit("Paid").start("Pay") {}
      export const order = Order.implement({
        Pay: Order.split("Pay", { bill: async ({ payload }) => payload }).journal({ bill: Bill }).join(Join.all, ({ to }) => to.Paid())
      })`
    try {
      for (const [folder, year] of Object.entries({ v1: "2027", v2: "2040" })) {
        vi.setSystemTime(new Date(year))
        await deploy.publish(folder, code)
      }
    } finally {
      vi.useRealTimers()
    }
    expect(readFileSync(deploy.publishedFile("v2"), "utf8")).toBe(readFileSync(deploy.publishedFile("v1"), "utf8"))
    const check = await deploy.check()
    expect(verdictOf(check), check.stdout).toBe("silent")
  })

  const refined = (refinement: string) => `
    export class Order extends Workflow.durable("Order", { timeout: "7 days" })
      .state("Pay", z.object({ zip: z.string().regex(/^\\d+$/).refine(${refinement}) }), ["Paid"]).exit("Paid").start("Pay") {}
    export const order = Order.implement({ Pay: ({ to }) => to.Paid() })`

  it("a reformatted refinement publishes the same file", async () => {
    const deploy = await Deploy.of(
      refined("zip=>{return zip!=='0'&&zip!==void 0&&!/^['/]/.test(zip)&&zip/2<1e6}"),
      refined(`(zip) => {
        // It's not a real place.
        return (zip !== "0" && zip !== undefined && !/^['/]/.test(zip,) && zip / 2 < 1_000_000);
      }`)
    )
    expect(readFileSync(deploy.publishedFile("v2"), "utf8")).toBe(readFileSync(deploy.publishedFile("v1"), "utf8"))
  })

  it.each([
    ["/^[a-z]$/.test(zip)", "/^[a-z ]$/.test(zip)"],
    ["/^https:\\/\\//.test(zip) || zip === 'a'", "/^https:\\/\\//.test(zip) || zip === 'b'"],
    ["zip.includes('')", "zip.includes(' ')"]
  ])("an edit from %s to %s is recorded, but need not be published", async (before, after) => {
    const deploy = await Deploy.of(refined(`(zip) => ${before}`), refined(`(zip) => ${after}`))
    const published = readFileSync(deploy.publishedFile("v1"), "utf8")
    expect(readFileSync(deploy.publishedFile("v2"), "utf8")).not.toBe(published)
    writeFileSync(deploy.publishedFile("v2"), published)
    expect(await deploy.check()).toMatchObject({ code: 0, stderr: "" })
  })
})

describe("with `--db`, unchanged code passes despite older troubles", () => {
  it("a run is blocked already", async () => {
    const code = (cents: string) => `
      export class Order extends Workflow.durable("Order", { timeout: "30 days" }).signal("Go")
        .state("Check", z.object({ cents: ${cents} }), ["Hold", "Declined"]).state("Hold", z.void(), ["Declined"])
        .exit("Declined").start("Check") {}
      export const order = Order.implement({
        Check: Order.task("Check", ({ payload, to }) => (payload.cents > 500 ? to.Declined() : to.Hold())),
        Hold: Order.wait("Hold", { Go: ({ to }) => to.Declined() })
      })`
    const deploy = await Deploy.of(code("z.int()"), code("z.int()"))
    deploy.write("v0", code("z.number()"))
    const ancient = await deploy.load("v0")
    await deploy.playReleases(function* (old) {
      yield* ancient.start("unreadable", { cents: 1.5 })
      for (const cents of [100, 900]) yield* old.start(`o-${cents}`, { cents })
      yield* old.signal("o-100", "Go")
      yield* old.workUntilIdle()
    }, "sqlite")
    expect((await deploy.check("--db", deploy.database)).code).toBe(0)
  })

  it("a waiting run holds a signal that it will set aside, and lost its undo long ago", async () => {
    const code = (rating: string, undo: string) => `
      export class Order extends Workflow.durable("Order", { timeout: "30 days" }).signal("Go").signal("Rate", ${rating})
        .state("Mail", z.void(), ["Hold"]).state("Hold", z.void(), ["Ask"]).state("Ask", z.void(), ["Done"]).exit("Done").start("Mail") {}
      export const order = Order.implement({
        Mail: Order.task("Mail", (c) => Effect.as(work("mail", c), c.to.Hold()))${undo},
        Hold: Order.wait("Hold", { Go: ({ to }) => to.Ask() }),
        Ask: Order.wait("Ask", { Rate: ({ to }) => to.Done() })
      })`
    const deploy = await Deploy.of(code("z.int()", ""), code("z.int()", ""))
    deploy.write("v0", code("z.number()", ".undo(undo)"))
    const ancient = await deploy.load("v0")
    await deploy.playReleases(function* (old) {
      yield* ancient.start("o-1", undefined)
      yield* ancient.workUntilIdle()
      yield* ancient.signal("o-1", "Rate", 4.5)
      yield* old.workUntilIdle()
    }, "sqlite")
    expect((await deploy.check("--db", deploy.database)).code).toBe(0)
    const status = await deploy.playReleases(function* (_, now) {
      yield* now.signal("o-1", "Go")
      yield* now.signal("o-1", "Rate", 4)
      yield* now.workUntilIdle()
      return yield* now.statusOf("o-1")
    }, "sqlite")
    expect(status).toBe("done")
  })
})
