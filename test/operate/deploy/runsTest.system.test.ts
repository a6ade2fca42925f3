/**
 * Tests `sluice runs test`, which turns a failed run into a test case and removes personal data such as names and
 * addresses.
 */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { Effect, Exit, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { afterAll, expect, it } from "vitest"
import { makeShop, removeShops } from "./shop.ts"

afterAll(removeShops)

const parcels = `import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

const Address = Schema.Struct({ street: Schema.String, town: Schema.String, zip: Schema.String })

export class Parcel extends Workflow.define("Parcel")
  .state("Label", Schema.Struct({ name: Schema.String, address: Address, items: Schema.Array(Schema.String) }), ["Send"])
  .state("Send", Schema.String, ["Sent"])
  .exit("Sent", Schema.String)
  .start("Label") {}

export const parcel = Parcel.implement({
  // A street may have no number.
  Label: ({ payload, to }) => to.Send(/\\d+/.exec(payload.address.street)[0] + payload.items.join()),
  Send: ({ input, payload, to }) => Effect.suspend(() => {
    if (input.name === "Bob") throw new Error("Bob has moved")
    return Effect.succeed(to.Sent(payload))
  })
})
`

it("`sluice runs test` turns a failed run into a test with the smallest payload that still fails", async () => {
  const { file, sluice } = makeShop(parcels)
  const database = join(file, "../parcels.db")
  const { Parcel, parcel } = await import(file)
  const address = { street: "Rose Cottage", town: "Little Wenham", zip: "CO7 6PT" }
  const live = Durable.layer(parcel as never).pipe(Layer.provide(SqliteJournal.layer({ filename: database })))
  const running = Effect.gen(function* () {
    yield* Durable.start(Parcel, { name: "Ada Lovelace", address, items: ["lamp", "bulb"] } as never, { id: "p-17" })
    const numbered = { ...address, street: "Rose Lane 3" }
    yield* Durable.start(Parcel, { name: "Bob", address: numbered, items: [] } as never, { id: "p-18" })
    return yield* Effect.forEach(["p-17", "p-18"], (id) => Effect.exit(Durable.wait(Parcel, id)))
  })
  const ends = await Effect.runPromise(Effect.provide(running, live as never) as never)
  expect(ends).toMatchObject([{ _tag: "Failure" }, { _tag: "Failure" }])

  const written = await sluice("runs", "test", "order.ts", "p-17", "--db", database)
  expect(written).toEqual({
    code: 0,
    stderr: "",
    stdout: `// Run p-17 failed in state Label: TypeError: Cannot read properties of null (reading '0')
// Its payload has only what the failure needs.
it.effect("Label, as in p-17", () =>
  parcel.step("Label", {"name":"","address":{"street":"","town":"","zip":""},"items":[]}))
`
  })

  // The printed test really fails when it is executed.
  const test = file.replace("order.ts", "written.ts")
  const body = written.stdout.replace("it.effect(", "export const test = ((name, run) => run)(")
  writeFileSync(test, `import { parcel } from "./order.ts"\n${body}`)
  const exit = await Effect.runPromiseExit((await import(test)).test())
  expect(Exit.isFailure(exit)).toBe(true)

  expect(await sluice("runs", "test", "order.ts", "p-18", "--db", database)).toEqual({
    code: 1,
    stdout: "",
    stderr:
      "\nERROR\n  The payload alone does not make state 'Send' fail: run 'p-18' failed in an Effect, or in a signal or timer handler, which this command does not replay\n"
  })
})

const payouts = `import { Schema } from "effect"
import { Workflow } from "sluice"

const isIban = (text: string) => /^DE\\d{20}$/.test(text) && BigInt(text.slice(4) + "1314" + text.slice(2, 4)) % 97n === 1n
const Payee = Schema.Struct({
  kind: Schema.Literals(["person", "firm"]),
  name: Schema.String,
  born: Schema.Date,
  iban: Schema.optionalKey(Schema.String.check(Schema.makeFilter(isIban))),
  shares: Schema.Record(Schema.String, Schema.Int)
})

export class Payout extends Workflow.define("Payout").state("Sum", Payee, ["Done"]).exit("Done").start("Sum") {}

export const payout = Payout.implement({
  Sum: ({ payload: { iban, name, shares }, to }) => {
    if (iban !== undefined) throw new Error("No bank")
    if (Object.values(shares).some((share) => share < 0)) throw new Error("A negative share")
    if (name !== "nobody") throw new Error("No address of " + name)
    return to.Done()
  }
})
`

// These are the free-form strings in the payload. `--with-texts` includes them.
it("`sluice runs test` keeps a run's potentially personal strings out of the generated test by default", async () => {
  const { file, sluice } = makeShop(payouts)
  const database = join(file, "../payouts.db")
  const { Payout, payout } = await import(file)
  const payee = { kind: "person", name: "Erika Mustermann", born: new Date("1964-08-12"), shares: {} }
  const iban = "DE89370400440532013000"
  const inputs = {
    quoted: payee,
    checked: { ...payee, iban },
    keyed: { ...payee, shares: { "erika@example.org": -1 } }
  }
  const live = Durable.layer(payout as never).pipe(Layer.provide(SqliteJournal.layer({ filename: database })))
  const running = Effect.forEach(Object.entries(inputs), ([id, input]) => Effect.exit(Payout.run(input, { id })))
  await Effect.runPromise(Effect.provide(running, live as never) as never)
  const write = (...args: ReadonlyArray<string>) => sluice("runs", "test", "order.ts", ...args, "--db", database)

  expect((await write("quoted")).stdout).toBe(`// Run quoted failed in state Sum: Error: No address of 
// Its payload has only what the failure needs.
it.effect("Sum, as in quoted", () =>
  payout.step("Sum", {"kind":"person","name":"","born":"1970-01-01T00:00:00.000Z","shares":{}}))
`)
  expect(await write("checked")).toEqual({
    code: 1,
    stdout: "",
    stderr: expect.stringMatching(/needs them: payload\.iban\. They may be personal data\. Pass --with-texts/)
  })
  expect(await write("keyed")).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/needs them: payload\.shares\. /)
  })
  expect((await write("checked", "--with-texts")).stdout).toContain(iban)
})
