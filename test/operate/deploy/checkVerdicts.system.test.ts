/**
 * Tests the three verdicts of the pre-deploy checks: compatible (exit code 0), incompatible (1), and not checked (3).
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { afterAll, describe, expect, it } from "vitest"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { fingerprintNoteName } from "../../../src/durable/journal/storedNames.ts"
import { NoCompensation } from "../../../src/durable/versions/completedParts.ts"
import { until } from "../../durable/postgres.ts"
import { executeSync } from "../../support/children.ts"
import { isLong } from "../../support/long.ts"
import { makeShop, orderModule, removeShops, type Shop, stubs } from "./shop.ts"

afterAll(removeShops)

const imports = `import { Effect, Schema, SchemaGetter } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
class Point extends Schema.Class<Point>("Point")({ x: Schema.Int, at: Schema.DateFromString }) {}
const Tree = Schema.Struct({ all: Schema.Array(Schema.suspend(() => Tree)) }).annotate({ identifier: "my/tree" })
const Odd = Schema.String.check(Schema.makeFilter((text) => text.startsWith("DE89")))
const Cents = Schema.String.pipe(Schema.decodeTo(Schema.Int, { decode: SchemaGetter.transform(Number), encode: SchemaGetter.transform(String) }))
`

/**
 * Returns the source of a workflow whose second state has the given field. From version 2 on, it includes a migration
 * without conversion functions.
 */
const moduleWithField = (field: string, version = 1, name = "Order") => `${imports}
export class Order extends Workflow.durable("${name}", { timeout: Infinity, version: ${version} })
  .state("Open", Schema.Void, ["Hold"]).state("Hold", Schema.Struct({ note: Schema.NullOr(Schema.String), ${field} }), ["Done"])
  .exit("Done", Schema.Void).start("Open") {}
${stubs}
${version === 1 ? "" : 'import { Order1 } from "./order.published.ts"\nexport const fromV1 = Durable.migrate(Order1, Order)'}`

const publishedOf = ({ file }: Shop) => file.replace(/ts$/, "published.ts")

const published = async (module: string) => {
  const shop = makeShop(module)
  expect(await shop.sluice("publish", "order.ts")).toEqual({ code: 0, stdout: "", stderr: "" })
  shop.commit()
  return shop
}

const check = (shop: Shop) => shop.sluice("check", "order.ts", "--against", "HEAD")

/** Publishes and checks a change, as a pull request does. */
const change = async (before: string, now: string) => {
  const changed = (await published(before)).change(now)
  await changed.sluice("publish", "order.ts")
  return check(changed.change(now))
}

describe.each(isLong ? [1, 2] : [2])("deploy checks of payload schemas (new workflow version: %i)", (version) => {
  // Exit code 0 means that they can, 1 that they cannot, and 3 that the check is incomplete.
  it.each([
    ["Schema.NullOr(Schema.String)", "Schema.String", 1],
    ["Schema.String", "Schema.DateTimeUtcFromString", 1],
    ["Schema.String", "Schema.FiniteFromString", 1],
    ["Schema.String", "Schema.String.check(Schema.isMaxLength(500))", 1],
    ["Schema.String", "Odd", 1],
    ["Schema.String", "Cents", 1],
    ["Schema.Struct({ x: Schema.Int, at: Schema.String })", "Point", 1],
    ["Schema.Tuple([Schema.Int, Schema.optionalKey(Schema.String)])", "Schema.Tuple([Schema.Int, Schema.String])", 1],
    ["Schema.Int", 'Schema.Union([Schema.Int, Schema.Finite], { mode: "oneOf" })', 1],
    ["Schema.String", 'Schema.String.check(Schema.makeFilter((text) => text !== "rare"))', 3],
    ["Schema.FiniteFromString", "Schema.String", 0],
    ["Schema.Struct({ x: Schema.Int, at: Schema.DateFromString })", "Point", 0],
    ["Schema.Int", "Schema.Int.pipe(Schema.withDecodingDefault(Effect.succeed(1)))", 0],
    ["Schema.URLFromString", "Schema.NullOr(Schema.URLFromString)", 0]
  ])(
    "the check says whether existing runs can continue after a field's schema changes (schema change: %s to %s)",
    async (before, now, code) => {
      const result = await change(moduleWithField(`it: ${before}`), moduleWithField(`it: ${now}`, version))
      expect(result.code, result.stdout + result.stderr).toBe(code)
      expect(result.stdout).toContain(code === 0 ? "all its runs can continue" : "at Hold")
    }
  )

  it.each([
    "Point",
    "Tree",
    "Odd",
    "Cents",
    "Schema.optional(Schema.DateTimeUtcFromString)",
    "Schema.optionalKey(Schema.FiniteFromString.check(Schema.isGreaterThan(0)))",
    "Schema.OptionFromNullOr(Schema.BigDecimalFromString)",
    "Schema.Redacted(Schema.String)",
    "Schema.ReadonlyMap(Schema.String, Schema.Duration)",
    "Schema.Date.check(Schema.isGreaterThanDate(new Date(0)))",
    "Schema.fromJsonString(Point)",
    "Schema.Defect()",
    "Schema.Cause(Schema.String, Schema.Defect())",
    "Schema.Json",
    "Schema.BigInt.check(Schema.isBetweenBigInt({ minimum: 0n, maximum: 9n, exclusiveMaximum: true }))",
    "Schema.String.check(Schema.isUUID())",
    "Schema.Array(Schema.Trim).check(Schema.isUnique())",
    "Schema.Finite.check(Schema.isBetween({ minimum: 0, maximum: 1 }), Schema.isMultipleOf(0.5))",
    'Schema.TemplateLiteral(["a-", Schema.Int])',
    'Schema.Union([Schema.Int, Schema.String], { mode: "oneOf" })'
  ])(
    "the check allows a new optional field, whatever schema the payload's other field has (other field: %s)",
    async (schema) => {
      const result = await change(
        moduleWithField(`it: ${schema}`),
        moduleWithField(`it: ${schema}, more: Schema.optionalKey(Schema.Int)`, version)
      )
      expect(result.code, result.stdout + result.stderr).toBe(0)
    }
  )

  it("renaming an optional field fails the check, unless a new version accepts the loss", async () => {
    const optional = "Schema.optionalKey(Schema.String)"
    const { code, stdout } = await change(
      moduleWithField(`iban: ${optional}`),
      moduleWithField(`account: ${optional}`, version)
    )
    expect(code).toBe(version === 1 ? 1 : 0)
    expect(stdout).toContain(`${version === 1 ? "unsafe" : "warning"}: at Hold: the field 'iban' no longer exists`)
  })
})

const trip = `${imports}
export class Pay extends Workflow.durable("Pay", { timeout: Infinity }).state("Charge", Schema.Int, ["Paid"]).exit("Paid", Schema.Int).start("Charge") {}
export const pay = Pay.implement({ Charge: ({ payload, to }) => to.Paid(payload) })
export class Trip extends Workflow.durable("Trip", { timeout: Infinity }).failure(CompensationFailed).signal("Go", Schema.Void).signal("Stop", Schema.Void)
  .state("Book", Schema.Int, ["Seat"]).state("Seat", Schema.Int, ["Wait"]).state("Wait", Schema.Int, ["Bill"])
  .state("Bill", Schema.Int, ["Done"]).exit("Done", Schema.Void).start("Book") {}
export const trip = Trip.implement({
  Book: Trip.split("Book", { hotel: () => Effect.succeed(1) }).journal({ hotel: Schema.Int }).undo({ hotel: () => {} })
    .join(Join.all, ({ to }) => to.Seat(1)),
  Seat: Trip.forEach("Seat", () => [1], () => Effect.succeed(1)).journal(Schema.Int).undo(() => {})
    .join(Join.all, ({ to }) => to.Wait(1)),
  Wait: Trip.wait("Wait", { Go: ({ to }) => to.Bill(1) }),
  Bill: Workflow.call(Pay, ({ payload }) => payload, { Paid: ({ to }) => to.Done() })
})`

describe("deploy checks of changed workflows", () => {
  // Exit code 0 means that they can, 1 that they cannot, and 3 that the check is incomplete.
  it.each([
    ['"Trip"', '"Journey"', 1, "the module exports no workflow of this name"],
    ['.signal("Stop", Schema.Void)', "", 1, "signal Stop  the signal no longer exists"],
    ["Paid", "Settled", 1, "exit Paid  the exit no longer exists"],
    ["hotel", "room", 1, "branch hotel of Book  the code has no compensation for it any more"],
    [".undo(() => {})", "", 1, "items of Seat            the code has no compensation for it any more"],
    ["Done", "Ended", 3, "not looked at: exit Done"],
    ["export const trip", "const trip", 3, "not looked at: branch hotel of Book"],
    ["to.Seat(1)", "to.Seat(2)", 0, "Trip, version 1 of HEAD: all its runs can continue"]
  ])(
    "the check's exit code says whether existing runs can continue after a source edit (edited code: %s)",
    async (before, now, code, text) => {
      const result = await change(trip, trip.replaceAll(before, now))
      expect(result.stdout).toContain(text)
      expect(result.code).toBe(code)
    }
  )

  // The check cannot compare such a schema with the old one, and assumes that it is unchanged.
  it("the check detects that a compensation is missing from a state whose payload has a custom refinement", async () => {
    const odd = trip.replace('"Book", Schema.Int', '"Book", Odd')
    expect(await change(odd, odd)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("assumed to be unchanged")
    })
    expect(await change(odd, odd.replaceAll("hotel", "room"))).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("branch hotel of Book  the code has no compensation")
    })
  })

  it("the check prints starter code for a migration of each changed workflow, with a different variable name for each", async () => {
    const next = trip.replaceAll('("Pay", {', '("Pay", { version: 2,').replaceAll("Charge", "Debit")
    const changed = (await published(trip)).change(next.replace('("Trip", {', '("Trip", { version: 2,'))
    const proposed = (await check(changed)).stdout.match(/^export const .*\{\n[\s\S]*?^\}\)|^export const .*\)$/gm)!
    expect(proposed.map((code) => code.split(" ")[2])).toEqual(["fromPay1", "fromTrip1"])
    const module = [readFileSync(changed.file), 'import { Pay1, Trip1 } from "./order.published.ts"', ...proposed]
    const { code, stdout } = await check(changed.change(module.join("\n")))
    expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringContaining("at Charge  Write (") })
  })
})

describe("the definitions file from `sluice publish`", () => {
  // The names collide as JavaScript identifiers, or are not valid identifiers.
  it("`check --against` finds every workflow in the file, even if their names are similar or contain symbols", async () => {
    const define = (name: string, version: number, n: number) =>
      `export const w${n} = Workflow.durable("${name}", { timeout: Infinity, version: ${version} }).state("A", Schema.Void, ["B"]).state("C", Schema.Void, ["B"]).exit("B", Schema.Void).start("A", "C")`
    const names = [
      ["a-b", 1],
      ["a_b", 1],
      ["a", 11],
      ["a1", 1],
      ["a1", 1],
      ["1 €", 1]
    ] as const
    const shop = await published(imports + names.map(([name, version], n) => define(name, version, n)).join("\n"))
    const { code, stdout } = await check(shop)
    expect({ code, holding: stdout.match(/no problem found, but its handlers/g)?.length }).toEqual({
      code: 3,
      holding: 5
    })
  })

  /** Publishes a module in the format that an earlier release wrote. */
  const earlier = async (field: string) => {
    const shop = await published(moduleWithField(field))
    const text = readFileSync(publishedOf(shop), "utf8")
    writeFileSync(
      publishedOf(shop),
      text.replace(/\n\/\/ Format[\s\S]*/, "").replace("Schema.URLFromString", "Schema.String")
    )
    shop.commit()
    return shop
  }

  // Those releases left the schemas' codecs out of the file.
  it("`check --against` lists the states that it cannot verify if an older Sluice release wrote the file", async () => {
    const plain = await check((await earlier("it: Schema.Int")).change(moduleWithField("it: Schema.Int")))
    expect(plain).toMatchObject({ code: 0, stdout: expect.stringContaining("published without its codecs") })
    const shop = await earlier("it: Schema.URLFromString")
    const same = await check(shop.change(moduleWithField("it: Schema.URLFromString")))
    expect(same).toMatchObject({ code: 0, stdout: expect.stringContaining("warning: at Hold: an earlier release") })
    const wider = moduleWithField("it: Schema.URLFromString, more: Schema.optionalKey(Schema.Int)")
    const changed = shop.change(wider)
    await changed.sluice("publish", "order.ts")
    expect(await check(changed.change(wider))).toMatchObject({
      code: 3,
      stdout: expect.stringContaining("not looked at: at Hold: an earlier release")
    })
    const broken = await check(shop.change(moduleWithField("it: Schema.URLFromString, more: Schema.Int")))
    expect(broken).toMatchObject({ code: 1, stdout: expect.stringContaining("could not continue") })
  })

  const toFirstFormat = (shop: Shop) => {
    const text = readFileSync(publishedOf(shop), "utf8")
    writeFileSync(publishedOf(shop), text.replace(/\n\/\/ (Branches and unfinished|Format)[\s\S]*/, ""))
    shop.commit()
  }

  // The older format omits parallel branches. An unchanged workflow passes with a warning.
  it("`check --against` says that it cannot verify a changed workflow's branches if the file has an older format", async () => {
    const first = await published(trip)
    toFirstFormat(first)
    const assumed = { code: 0, stdout: expect.stringMatching(/warning: at Book: .* assumed to be unchanged/) }
    expect(await check(first.change(trip))).toMatchObject(assumed)

    const next = `${trip.replace('("Trip", {', '("Trip", { version: 2,')}
import { Trip1 } from "./order.published.ts"
export const fromV1 = Durable.migrate(Trip1, Trip)`
    const second = first.change(next)
    await second.sluice("publish", "order.ts")
    expect(await check(second.change(next))).toMatchObject({
      code: 3,
      stdout: expect.stringContaining("not looked at: at Book: an earlier release")
    })
    toFirstFormat(second)
    expect(await check(second.change(next))).toMatchObject(assumed)
  })

  it("`check --against` exits with code 3 (incomplete) if the given commit lacks the file", async () => {
    const shop = makeShop(orderModule(1))
    shop.commit()
    await shop.sluice("publish", "order.ts")
    expect(await check(shop)).toMatchObject({ code: 3, stdout: expect.stringContaining("no published definitions") })
  })

  it("`check --against` exits with code 3 (incomplete) if Git cannot read the definitions file from the given commit", async () => {
    const shop = await published(orderModule(1))
    const cwd = dirname(shop.file)
    const blob = executeSync("git", ["rev-parse", "HEAD:order.published.ts"], { cwd }).trim()
    rmSync(join(cwd, ".git/objects", blob.slice(0, 2), blob.slice(2)))
    expect(await check(shop)).toMatchObject({ code: 3, stdout: expect.stringContaining("Git cannot show") })
  })

  it("`sluice publish` fails and writes nothing if the generated file could not be loaded as a module", async () => {
    const shop = makeShop(orderModule(1))
    const { code, stderr } = await shop.sluice("publish", "order.ts", "--out", "order.json")
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining("was not written") })
    expect(existsSync(join(dirname(shop.file), "order.json"))).toBe(false)
  })
})

/**
 * The test's `Tour` run waits in `Meet`, where one branch has already received `Name`. A `Note` signal is stored for
 * the state `Last`, and the run's child workflows have ended.
 */
const meet = `Tour.split("Meet", { name: Workflow.signal("Name"), go: Workflow.signal("Go") }).join(Join.all, ({ to }) => to.Last())`
const book = `Tour.split("Book", { hotel: () => Effect.succeed(1) }).journal({ hotel: Schema.Int }).undo({ hotel: () => {} })`
const tour = `${imports}
export class Card extends Workflow.durable("Card", { timeout: Infinity }).failure(CompensationFailed)
  .state("Charge", Schema.Void, ["Paid"]).exit("Paid", Schema.Literal("old")).start("Charge") {}
export const card = Card.implement({ Charge: Card.task("Charge", ({ to }) => to.Paid("old")).undo(({ result }) => result) })
export class Till extends Workflow.durable("Till", { timeout: Infinity }).failure(CompensationFailed)
  .state("Ask", Schema.Void, ["Ok"]).exit("Ok", Schema.Void).start("Ask") {}
export const till = Till.implement({ Ask: Workflow.call(Card, () => undefined, { Paid: ({ to }) => to.Ok() }) })
export class Tour extends Workflow.durable("Tour", { timeout: Infinity }).failure(CompensationFailed).store({ seats: Schema.Int }, { seats: 5 })
  .signal("Go", Schema.Void).signal("Name", Schema.String).signal("Note", Schema.String)
  .state("Bill", Schema.Void, ["Book"]).state("Book", Schema.Void, ["Meet"]).state("Meet", Schema.Void, ["Last"])
  .state("Last", Schema.Void, ["Done"]).exit("Done", Schema.String).start("Bill") {}
export const tour = Tour.implement({
  Bill: Workflow.call(Till, () => undefined, { Ok: ({ to }) => to.Book() }),
  Book: ${book}.join(Join.all, ({ to }) => to.Meet()),
  Meet: ${meet},
  Last: Tour.wait("Last", { Note: ({ signal, to }) => to.Done(signal) })
})`

describe("deploying new code while runs wait", () => {
  /** Executes `use` with the shop module's workflows running on the SQLite file `filename`. */
  const serve = async <A>(
    { file }: Shop,
    filename: string,
    use: (Tour: never) => Effect.Effect<A, unknown, unknown>
  ) => {
    const { card, till, tour, Tour } = await import(file)
    const layer = [tour, till, card]
      .map((one) => Durable.layer(one as never) as Layer.Layer<unknown>)
      .reduce((caller, callee) => Layer.provideMerge(caller, callee))
    return Effect.runPromise(
      Effect.provide(use(Tour as never), Layer.provide(layer, SqliteJournal.layer({ filename })))
    )
  }
  type Sender = { signal: (id: string, name: string, payload?: string) => Effect.Effect<void> }

  const waiting = async (module = tour) => {
    const shop = await published(module)
    const filename = join(dirname(shop.file), "tours.db")
    await serve(shop, filename, (Tour) =>
      Effect.gen(function* () {
        yield* Durable.start(Tour, undefined as never, { id: "t-1" })
        yield* (Tour as Sender).signal("t-1", "Note", "window")
        yield* (Tour as Sender).signal("t-1", "Name", "Ada")
        yield* until(Durable.get(Tour, "t-1"), ({ waitsFor }) => waitsFor.join() === "Go")
      })
    )
    return { shop, filename }
  }

  const undone = "1 could not be undone"
  const signal = "1 would continue without a signal"
  const items = `Tour.forEach("Book", () => [1], () => Effect.succeed(1)).journal(Schema.Int).undo(() => {})`
  const wait = `Tour.wait("Meet", { Name: ({ to }) => to.Last(), Go: ({ to }) => to.Last() })`
  const lost = "branch name of Meet  the signal that it has taken would be lost"

  // Exit code 0 is a pass, 1 is a failure, and 3 is an incomplete check.
  it.each([
    ["a child workflow loses a compensation", ".undo(({ result }) => result)", "", 1, "from Charge to Paid", 1, undone],
    ["the exit of a child workflow changes", '"old"', '"new"', 1, "exit Paid", 1, undone],
    [
      "the handlers of a child workflow are not exported",
      "export const card",
      "const card",
      3,
      "not looked at",
      3,
      "of 'Card'"
    ],
    ["a split becomes a forEach", book, items, 1, "branch hotel of Book  the code has no compensation", 1, undone],
    ["a branch that received a signal is renamed", "{ name:", "{ who:", 1, lost, 1, signal],
    ["a split becomes a wait", meet, wait, 1, lost, 1, signal],
    ["a branch that still waits is renamed", " go:", " on:", 1, "branch go of Meet", 0, "0 would stop"],
    [
      "a store key loses its initial value",
      ", { seats: 5 }",
      "",
      0,
      "warning: store key seats: it has no initial",
      0,
      "0 would stop"
    ]
  ])(
    "`check --against` and `runs check` each report whether waiting runs can continue after a code change (change: %s)",
    async (_, before, now, code, text, runsCode, runsText) => {
      const { filename, shop } = await waiting()
      const changed = shop.change(tour.replaceAll(before, now))
      await changed.sluice("publish", "order.ts")
      const against = await check(changed.change(tour.replaceAll(before, now)))
      expect(against).toMatchObject({ code, stdout: expect.stringContaining(text) })
      expect(against.stdout).not.toMatch(/Durable\.migrate\(\w+, \w+\)/)
      expect(await changed.sluice("runs", "check", "order.ts", "--db", filename)).toMatchObject({
        code: runsCode,
        stdout: expect.stringContaining(runsText)
      })
    }
  )

  // The check passes if the child's exit is `final`, since the child is then never undone.
  it("`runs check` fails if a child workflow's saved result no longer decodes", async () => {
    const answer = async (module: string) => {
      const { filename, shop } = await waiting(module)
      return shop.change(module.replaceAll('"old"', '"new"')).sluice("runs", "check", "order.ts", "--db", filename)
    }
    const plain = tour.replace(".undo(({ result }) => result)", "")
    expect(await answer(plain)).toMatchObject({ code: 1, stdout: expect.stringContaining(undone) })
    expect(await answer(plain.replace('Literal("old")', 'Literal("old"), { final: true }'))).toMatchObject({ code: 0 })
  })

  // Earlier releases did not record which signal each branch waits for.
  it("`runs check` says that it cannot verify a renamed branch if an older Sluice release wrote the journal", async () => {
    const { filename, shop } = await waiting()
    await Effect.gen(function* () {
      const journal = yield* Journal
      const name = fingerprintNoteName("Tour", 1)
      const text = yield* journal.note(name)
      yield* journal.note(name, text!.replace(/,"signal":(null|"\w+")/g, ""))
    }).pipe(Effect.provide(SqliteJournal.layer({ filename })), Effect.runPromise)
    const answer = (module: string) => shop.change(module).sluice("runs", "check", "order.ts", "--db", filename)
    expect(await answer(tour)).toMatchObject({ code: 0 })
    expect(await answer(tour.replace("{ name:", "{ who:"))).toMatchObject({
      code: 3,
      stdout: expect.stringContaining("an earlier release")
    })
  })

  // The error arises when a deploy removes the compensation for a state's unfinished work.
  it("a `NoCompensation` error names the state whose partly done work can no longer be compensated", () => {
    const step = { seq: 0, n: 0, undo: true, state: "Book", kind: "unfinished", name: "", value: "null" } as const
    expect(new NoCompensation(step).message).toBe(
      "The code has no compensation for the unfinished work of state 'Book' any more: restore it"
    )
  })

  it.each([
    ["{ reply: Schema.String }", '.reply("ok")'],
    ['{ early: "drop" }', ""]
  ])(
    "a queued signal is still delivered after a deploy adds options to the signal's declaration (options: %s)",
    async (options, reply) => {
      const { filename, shop } = await waiting()
      const next = tour
        .replace('"Note", Schema.String', `"Note", Schema.String, ${options}`)
        .replace("to.Done(signal)", `to.Done(signal)${reply}`)
      const ended = await serve(shop.change(next), filename, (Tour) =>
        Effect.andThen(
          (Tour as Sender).signal("t-1", "Go"),
          until(Durable.get(Tour, "t-1"), ({ status }) => status === "done")
        )
      )
      expect(JSON.stringify(ended)).toContain("window")
    }
  )
})

it("`runs check` counts the runs that a code change affects, grouped by consequence", async () => {
  const shop = makeShop(orderModule(1))
  const filename = join(dirname(shop.file), "orders.db")
  const { Order, order } = await import(shop.file)
  const within = (layer: unknown) =>
    Effect.provide(Layer.provide(layer as Layer.Layer<unknown>, SqliteJournal.layer({ filename })))
  await Durable.start(Order, { cents: 1 } as never, { id: "o-1" }).pipe(
    Effect.andThen(until(Durable.get(Order, "o-1"), ({ status }) => status === "waiting")),
    within(Durable.layer(order as never)),
    Effect.andThen(within(Durable.client(Order))(Order.signal("o-1", "Approval", { upTo: 1 }))),
    Effect.runPromise
  )
  const answer = async (before: string, now: string) => {
    const changed = shop.change(orderModule(1, { [before]: now }))
    const { code, stdout } = await changed.sluice("runs", "check", "order.ts", "--db", filename)
    return [code, ...stdout.split("\n").slice(0, 2)]
  }
  const head = "1 run in progress, 0 would stop"
  expect(await answer("900", "800")).toEqual([0, head, ""])
  expect(await answer(".undo(() => Effect.void)", "")).toEqual([1, head, "1 could not be undone"])
  expect(await answer("upTo: Schema.Int", "upTo: Schema.String")).toEqual([
    1,
    head,
    "1 would continue without a signal"
  ])
  expect(await answer("export const order", "const order")).toEqual([3, head, "1 not looked at"])
})
