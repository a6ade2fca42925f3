/** What `sluice check --against` says about deploys that do harm real runs, and about their cures. */
import { readFileSync, writeFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { verdictOf } from "./Deploy.ts"
import { graphChanges } from "./graphChanges.ts"
import { approve, child, deployGraphs, prepareGraphs, type Shop, task } from "./graphDeploys.ts"
import { deploySchemas, prepareSchemas, type SchemaCase } from "./schemaDeploys.ts"

const checkOf = async (name: string, ...flags: Array<string>) => {
  const [, before, after] = graphChanges.find(([candidate]) => candidate === name)!
  return (await prepareGraphs(before, after)).check(...flags)
}

describe("states that trade places", () => {
  const charge = (state: string, targets: string) => [targets, `${task(state, "charge", "Ship")}.undo(undo)`] as const
  const wait = (next: string) => [`"${next}", "Expired"`, approve(undefined, undefined, undefined, next)] as const
  const ship = (again: string) => [`"Done", "${again}"`, task("Ship", "ship", "Done")] as const
  const sorry = ['"Expired"', "(c) => c.to.Expired()"] as const
  const waitOrApologize = (next: string) => [`${wait(next)[0]}, "Sorry"`, wait(next)[1]] as const

  it("the report names the runs at risk, and the cure", async () => {
    const { code, stderr, stdout } = await checkOf("charge after the approval instead of before")
    expect(stdout).toContain(
      "1 unsafe change found\n  unsafe: at Charge: it now comes after 'Approve', so runs in 'Approve' may repeat 'Charge', and runs in 'Charge' may skip 'Approve'"
    )
    expect(stdout).toContain("Add a copy of each in the new order, and send only new runs to the copies")
    expect(stdout + stderr).not.toMatch(/add a new state/i)
    expect(code).toBe(1)
  })

  // biome-ignore format: One change per line is easier to scan.
  it.each<readonly [string, Shop, Shop]>([
    ["a subscription begins again after shipping", { states: { Ship: ship("Charge") } }, { start: "Approve", states: { Approve: wait("Charge"), Charge: charge("Charge", '"Ship"'), Ship: ship("Approve") } }],
    ["a declined charge asks again", {}, { start: "Approve", states: { Approve: wait("Charge"), Charge: charge("Charge", '"Ship", "Approve"') } }],
    ["both can end in an apology", { states: { Sorry: sorry, Approve: waitOrApologize("Ship"), Charge: ['"Approve", "Sorry"', `${task("Charge", "charge", "Approve")}.undo(undo)`] } }, { start: "Approve", states: { Sorry: sorry, Approve: waitOrApologize("Charge"), Charge: charge("Charge", '"Ship", "Sorry"') } }],
    ["the charge is renamed too", {}, { migration: "states: { Charge: (c) => c.to.Pay(c.payload) }, undo: { Charge: undo }", start: "Approve", states: { Approve: wait("Pay"), Charge: undefined, Pay: charge("Pay", '"Ship"') } }]
  ])("orders are charged twice, and the check fails, even if %s", async (_, before, after) => {
    const { check, harms } = await deployGraphs(before, after)
    expect(harms).toContain("waiting-finish repeats charge")
    expect(check.stdout).toMatch(/unsafe: at (Charge|Pay): it now comes after 'Approve'/)
    expect(check.code).toBe(1)
  })
})

describe("handlers", () => {
  it.each([
    ["task to activity in a renamed state", "warning: at Deliver: its work changes from a handler without branches"],
    ["task to child in a renamed state", "warning: at Deliver: its work moves into a child workflow"],
    [
      "rename a waiting state and change its timers",
      "warning: at Review: its reminders change from 'remind' to 'nudge'"
    ],
    ["a migration sends waiting runs back to the charge", "at Approve: the migration moves its runs to 'Charge'"]
  ])("the check passes, but reports: %s", async (name, words) => {
    const { code, stdout } = await checkOf(name)
    expect(stdout).toContain(words)
    expect(code).toBe(0)
  })

  it.each([
    [
      "child: call another workflow, and keep the old one",
      1,
      "unsafe: at Ship: it calls 'Courier' instead of 'Parcel'"
    ],
    [
      "children of a forEach: call another workflow, and keep the old one",
      1,
      "unsafe: at Pack: it calls 'Box' instead of 'Parcel'"
    ],
    ["factory: remove an undo", 3, "but its handlers were not looked at: export the result of `implement`"]
  ])("the check does not pass: %s", async (name, code, words) => {
    expect(await checkOf(name)).toMatchObject({ code, stdout: expect.stringContaining(words) })
  })

  it("a branch that calls another child is reported", async () => {
    const calling = (name: string): Shop => ({
      child: child("Parcel") + child("Courier"),
      states: {
        Ship: [
          '"Done"',
          `Order.split("Ship", { post: Workflow.call(${name}, () => ({ n: 1 })) }).join(Join.all, (c) => c.to.Done(1))`
        ]
      }
    })
    const { stdout } = await (await prepareGraphs(calling("Parcel"), calling("Courier"))).check()
    expect(stdout).toContain("unsafe: at Ship: branch 'post' calls 'Courier' instead of 'Parcel'")
  })
})

const zod = (before: string, after: string, value: string, more: Partial<SchemaCase> = {}): SchemaCase => ({
  before: `const S = z.object({ ${before} })`,
  after: `const S = z.object({ ${after} })`,
  values: `[{ ${value} }]`,
  slot: "payload",
  ...more
})

describe("stricter patterns", () => {
  const [loose, strict] = ["z.string().regex(/^\\d{4,5}$/)", "z.string().regex(/^\\d{5}$/)"]
  const card = 'z.object({ t: z.literal("card"), n: z.string() })'

  it.each([
    ["f: z.array(z.object({ zip: $.nullish() }))", 'f: [{ zip: "1010" }]'],
    ["f: z.tuple([z.string(), $])", 'f: ["a", "1010"]'],
    ["f: z.record(z.string(), $)", 'f: { a: "1010" }'],
    ["f: z.record($, z.int())", 'f: { "1010": 1 }'],
    [
      `f: z.discriminatedUnion("t", [${card}, z.object({ t: z.literal("mail"), n: $ })])`,
      'f: { t: "mail", n: "1010" }'
    ],
    ['f: $.meta({ id: "Zip" }).optional()', 'f: "1010"'],
    ["f: $.trim()", 'f: "1010"'],
    ['f: $, code: z.string().refine((code) => code === "secret")', 'f: "1010", code: "secret"'],
    ["f: z.object({ zip: $, n: z.int() }).refine(({ n }) => n > 0)", 'f: { zip: "1010", n: 1 }']
  ])("a run blocks, and the check fails, wherever the pattern is: %s", async (fields, value) => {
    const withPattern = (pattern: string) => fields.replace("$", () => pattern)
    const { check, harms } = await deploySchemas(zod(withPattern(loose), withPattern(strict), value))
    expect([harms.length, check.code], check.stdout).toEqual([1, 1])
  })

  it.each([
    ["z.string().regex(/^[a-z]{3}$/i)", "z.string().regex(/^[a-z]{3}$/)", '"EUR"', "fails"],
    ["z.string().regex(/^\\w+$/)", "z.string().regex(/^\\w{1,64}$/)", '"a".repeat(70)', "fails"],
    ["z.string().regex(/^[a-z]{2}$/i)", "z.string().regex(/^([a-z]{2}|[A-Z]{2})$/)", '"De"', "fails"],
    ["z.string().regex(/^\\d+$/m)", "z.string().regex(/^\\d+$/)", '"1\\n2"', "fails"],
    ["z.string().regex(/^.+$/s)", "z.string().regex(/^.+$/)", '"a\\nb"', "fails"],
    ['z.string().startsWith("ord")', 'z.string().startsWith("ord_")', '"ord1"', "fails"],
    ['z.stringFormat("sku", /^[A-Z]+$/)', 'z.stringFormat("sku", /^[A-F]+$/)', '"XL"', "fails"],
    ["z.url()", "z.httpUrl()", '"ftp://example.com/a"', "fails"],
    [`${strict}.catch("")`, strict, '""', "warns"],
    [`${loose}.refine((zip) => zip !== "0")`, `${strict}.refine((zip)=>zip!=="0")`, '"1010"', "fails"],
    [`${loose}.refine((zip) => zip !== "0")`, `${strict}.refine((zip) => zip !== "1")`, '"1010"', "warns"],
    [
      'z.uuid().refine((id) => id !== "")',
      'z.uuidv4().refine((id) => id !== "")',
      '"019535d9-3df7-79fb-b466-fa907fa17f9e"',
      "fails"
    ],
    [`${loose}.superRefine(() => {})`, `${strict}.superRefine(() => {})`, '"1010"', "warns"]
  ])("a run blocks if %s becomes %s", async (before, after, value, verdict) => {
    const beside = (field: string) => `id: z.ulid(), f: ${field}`
    const { check, harms } = await deploySchemas(zod(beside(before), beside(after), `id: "0".repeat(26), f: ${value}`))
    expect([harms.length, verdictOf(check)], check.stdout).toEqual([1, verdict])
  })

  it("the check fails if the pattern belongs to an optional field of a large object", async () => {
    const names = Array.from({ length: 20 }, (_, n) => `f${n}`)
    const fields = (zip: string) => `${names.map((name) => `${name}: z.string()`)}, zip: ${zip}.optional()`
    const value = `${names.map((name) => `${name}: ""`)}, zip: "1010"`
    const { check, harms } = await deploySchemas(zod(fields(loose), fields(strict), value))
    expect([harms.length, check.code], check.stdout).toEqual([1, 1])
  })

  describe("beside many fields with conversions", () => {
    const names = Array.from({ length: 8 }, (_, n) => `f${n}`)
    const fields = (zip: string) =>
      `${names.map((name) => `${name}: z.string().trim().min(1), ${name}mail: z.email().toLowerCase()`)}, zip: ${zip}`
    const value = `${names.map((name) => `${name}: "a", ${name}mail: "a@example.com"`)}, zip: "1010"`

    it("the check fails", async () => {
      const { check, harms } = await deploySchemas(zod(fields(`${loose}.trim()`), fields(`${strict}.trim()`), value))
      expect([harms.length, check.code], check.stdout).toEqual([1, 1])
    })

    it("the check is silent if only a refinement is edited", async () => {
      const except = (zip: string) => fields(`${loose}.refine((zip) => zip !== "${zip}")`)
      const { check, harms } = await deploySchemas(zod(except("0000"), except("00000"), value))
      expect([harms.length, verdictOf(check)], check.stdout).toEqual([0, "silent"])
    })
  })

  it("a stricter pattern of another library causes a warning", async () => {
    const schema = (pattern: string) => `import { type } from "arktype"\nconst S = type({ zip: ${pattern} })`
    const [before, after] = [schema("/^\\d{4,5}$/"), schema("/^\\d{5}$/")]
    const { check, harms } = await deploySchemas({ before, after, values: '[{ zip: "1010" }]', slot: "payload" })
    expect([harms.length, verdictOf(check)], check.stdout).toEqual([1, "warns"])
  })

  it("the check warns if a changed pattern has not been published", async () => {
    const deploy = await prepareSchemas(zod(`f: ${strict}`, `f: ${loose}`, ""))
    writeFileSync(deploy.publishedFile("v2"), readFileSync(deploy.publishedFile("v1")))
    const { code, stderr } = await deploy.check()
    expect(stderr).toContain("has other patterns than the code")
    expect(code).toBe(0)
  })
})

describe("migrations", () => {
  const copy = { convert: "(v) => ({ ...v })" }
  const odd = "n: z.int().refine((n) => n % 2 !== 0)"

  it.each([
    [`${odd}, f: z.string()`, `${odd}, f: z.string().max(140)`, 'n: 1, f: "x".repeat(200)'],
    [`${odd}, f: z.array(z.int())`, `${odd}, f: z.array(z.int()).max(50)`, "n: 1, f: Array(60).fill(1)"],
    ["f: z.string().regex(/^[a-z]+$/)", "f: z.string().regex(/^[a-z]+$/).max(140)", 'f: "x".repeat(200)'],
    ["f: z.string().regex(/^\\d{4,5}$/)", "f: z.string().regex(/^\\d{5}$/)", 'f: "1010"'],
    [
      "id: z.e164(), f: z.string().max(500)",
      "id: z.e164(), f: z.string().max(140)",
      'id: "+4930123456", f: "x".repeat(200)'
    ],
    ["f: z.int()", "f: z.int32()", "f: 1803895200000"],
    ["f: z.int().min(0)", "f: z.int().min(0).max(1e9)", "f: 2e9"],
    ["f: z.int().min(0)", "f: z.int().min(0).max(1e14)", "f: 2e14"]
  ])("the check fails for a migration that forgets a new limit: %s becomes %s", async (before, after, value) => {
    const { check, harms } = await deploySchemas(zod(before, after, value, copy))
    expect([harms.length, check.code], check.stdout).toEqual([1, 1])
  })

  it.each([
    ["z.string().regex(/^[a-z]{3}$/i)", '"EUR"'],
    ["z.string().regex(/^(?=.*\\d)[a-z\\d]{8,}$/)", '"abcdefg1"'],
    ['z.string().startsWith("ord_").min(10)', '"ord_123456"'],
    ["z.httpUrl()", '"https://example.com/a"'],
    ["z.base64()", '"YQ=="'],
    ["z.emoji()", '"😀"'],
    ["z.record(z.e164(), z.array(z.nanoid()))", "{}"]
  ])("a correct migration passes in silence beside %s", async (neighbour, value) => {
    const convert = "({ seconds, ...v }) => ({ ...v, millis: seconds * 1000 })"
    const fields = (name: string) => `id: ${neighbour}, ${name}: z.int()`
    const change = zod(fields("seconds"), fields("millis"), `id: ${value}, seconds: 2`, { convert, expected: convert })
    const { check, harms } = await deploySchemas(change)
    expect([harms, verdictOf(check)], check.stdout).toEqual([[], "silent"])
  })

  it("a migration that pads values for a stricter pattern passes", async () => {
    const convert = '(v) => ({ f: v.f.padStart(5, "0") })'
    const [before, after] = ["f: z.string().regex(/^\\d{4,5}$/)", "f: z.string().regex(/^\\d{5}$/)"]
    const { check, harms } = await deploySchemas(zod(before, after, 'f: "1010"', { convert, expected: convert }))
    expect([harms, verdictOf(check)], check.stdout).toEqual([[], "silent"])
  })

  it.each(["payload", "input", "store", "signal"] as const)(
    "the check warns if the migration of a %s loses an optional field, but not if it renames one",
    async (slot) => {
      const before =
        "lines: z.array(z.object({ sku: z.string(), note: z.string().optional() })), tip: z.int().optional()"
      const after =
        "items: z.array(z.object({ sku: z.string(), note: z.string().optional() })), gift: z.int().optional()"
      const convert = "(v) => ({ items: v.lines.map(({ sku }) => ({ sku })), gift: v.tip })"
      const { code, stdout } = await (await prepareSchemas(zod(before, after, "", { convert, slot }))).check()
      expect(stdout).toContain("the migration ignores the optional field 'lines[].note', so its stored data is dropped")
      expect(stdout).not.toContain("'tip'")
      expect(code).toBe(0)
    }
  )
})

describe("codecs", () => {
  const cents = "z.codec(z.number(), z.number(), { decode: (c) => c / 100, encode: (e) => e * 100 })"

  it.each([
    ["payload", `a: ${cents}, f: z.number()`, `a: ${cents}, f: ${cents}`],
    ["result", "a: z.number(), f: z.number()", `a: z.number(), f: ${cents}`],
    ["store", `a: z.number(), f: ${cents}`, "a: z.number(), f: z.number()"]
  ] as const)("the check fails for a changed codec in a %s: %s becomes %s", async (slot, before, after) => {
    const id = "id: z.string().regex(/^ord_\\d$/)"
    const change = zod(`${id}, ${before}`, `${id}, ${after}`, 'id: "ord_1", a: 1, f: 12', { slot })
    const { check, harms } = await deploySchemas(change)
    expect(harms).toHaveLength(1)
    expect(check).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("its codec differs from the published one")
    })
  })
})
