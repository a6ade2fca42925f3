/** Deploys a change to one schema, and finds out what becomes of runs that have stored values of the old schema. */
import { inspect } from "node:util"
import { DateTime, Effect, Option, Predicate } from "effect"
import { Deploy, type Outcome, oldPublishedFile } from "./Deploy.ts"

/** The places in which a run stores a value. */
export const slots = ["payload", "signal", "store", "result", "input", "exit"] as const
export type Slot = (typeof slots)[number]
export interface SchemaCase {
  readonly before: string
  readonly after: string
  /** The source of a list of values that the old code stores. */
  readonly values: string
  readonly slot: Slot
  /** The source of a function that converts a value, or "" for a new version with an empty migration. */
  readonly convert?: string
  /** The source of a function that says what the new code should see. Default: at least what was stored. */
  readonly expected?: string
}

const source = (schema: string, { slot, values, convert, expected }: SchemaCase, isNew: boolean) => {
  const at = (...wanted: Array<Slot>) => (wanted.includes(slot) ? "S" : "Schema.Int")
  const isRaised = isNew && convert !== undefined
  const cases = !convert
    ? ""
    : {
        payload:
          "states: { Hold: ({ payload, to }) => to.Hold(convert(payload)), Pass: ({ payload, to }) => to.Pass(convert(payload)) }",
        signal: "signals: { Data: ({ payload }) => convert(payload) }",
        store: "store: ({ store }) => (store.kept === undefined ? {} : { kept: convert(store.kept) })",
        input:
          "input: ({ input }) => convert(input), states: { Start: ({ payload, to }) => to.Start(convert(payload)) }",
        result: "",
        exit: ""
      }[slot]
  const value = "world.values[c.payload]"
  const branch =
    slot === "result"
      ? `Workflow.activity((n) => Effect.succeed(world.values[n]), S).with((c) => c.payload)`
      : "Workflow.call(Child, (c) => c.payload)"
  const hold = {
    payload: `Order.wait("Hold", { Go: (c) => c.to.Pass(c.payload) })`,
    signal: `Order.wait("Hold", { Go: (c) => c.to.Pass(0) })`,
    store: `Order.wait("Hold", { Go: (c) => c.to.Pass(0) })`,
    input: `Order.wait("Hold", { Go: (c) => c.to.Pass(0) })`,
    result: `Workflow.perform(Order, "Hold", { quote: ${branch}, go: Workflow.signal("Go") }).join(Join.all, (c) => (saw(c, c.results.quote), c.to.Pass(0)))`,
    exit: `Order.split("Hold", { quote: ${branch}, go: Workflow.signal("Go") }).join(Join.all, (c) => (saw(c, c.results.quote.payload), c.to.Pass(0)))`
  }[slot]
  const pass = {
    payload: "(c) => (saw(c, c.payload), c.to.Done())",
    signal: `Order.wait("Pass", { Data: (c) => (saw(c, c.signal), c.to.Done()) })`,
    store: `function* (c) { saw(c, yield* c.store.get("kept")); return c.to.Done() }`,
    input: "(c) => (saw(c, c.input), c.to.Done())",
    result: "(c) => c.to.Done()",
    exit: "(c) => c.to.Done()"
  }[slot]
  return `${isRaised ? `import { Order1 } from "${oldPublishedFile}"` : ""}
${schema}
export const values = () => ${values}
export const expected = ${expected ?? "undefined"}
${
  slot !== "exit"
    ? ""
    : `export class Child extends Workflow.durable("Child", { timeout: "30 days" }).state("Ask", Schema.Int, ["Got"]).exit("Got", S).start("Ask") {}
export const child = Child.implement({ Ask: (c) => c.to.Got(${value}) })`
}
export class Order extends Workflow.durable("Order", { timeout: "30 days", version: ${isRaised ? 2 : 1} })
  .signal("Go")${slot === "signal" ? '.signal("Data", S)' : ""}${slot === "store" ? ".store({ kept: S })" : ""}
  .state("Start", ${at("input")}, ["Hold"])
  .state("Hold", ${at("payload")}, ["Pass"])
  .state("Pass", ${at("payload")}, ["Done"])
  .exit("Done")
  .start("Start") {}
export const order = Order.implement({
  Start: function* (c) { ${slot === "store" ? `yield* c.store.set("kept", ${value});` : ""} return c.to.Hold(${slot === "payload" ? value : slot === "input" ? "0" : "c.payload"}) },
  Hold: ${hold},
  Pass: ${pass}
})
${isRaised ? `const convert = ${convert || "undefined"}\nexport const fromV1 = Durable.migrate(Order1, Order, { ${cases} })` : ""}`
}

/** Reduces the types that a deploy may switch between without losing anything, such as a date and its ISO string. */
const toPlain = (value: unknown): unknown => {
  if (value instanceof Date) return value.toISOString()
  if (DateTime.isDateTime(value)) return DateTime.formatIso(value)
  return Option.isOption(value) ? Option.getOrNull(value) : value
}

const holdsAll = (before: unknown, now: unknown): boolean => {
  const [old, current] = [toPlain(before), toPlain(now)]
  if (old === undefined || old === null) return true
  if (typeof old !== "object") return String(old) === String(current)
  return (
    Predicate.isObjectKeyword(current) &&
    Object.entries(old).every(([key, value]) => holdsAll(value, Reflect.get(current, key)))
  )
}

export const prepareSchemas = (change: SchemaCase): Promise<Deploy> =>
  Deploy.of(source(change.before, change, false), source(change.after, { ...change, values: "[]" }, true))

export const deploySchemas = async (change: SchemaCase): Promise<Outcome> => {
  const deploy = await prepareSchemas(change)
  const { world } = deploy
  const harms = await deploy.playReleases(function* (old, now) {
    const values: ReadonlyArray<unknown> = old.module.values()
    world.values = values
    for (const [n, value] of values.entries()) {
      yield* old.start(`o-${n}`, change.slot === "input" ? value : n)
      if (change.slot === "signal") yield* old.signal(`o-${n}`, "Data", value)
    }
    yield* old.work("1 second")
    for (const n of values.keys()) {
      const status = yield* old.statusOf(`o-${n}`)
      if (status !== "waiting" && status !== "running") throw new Error(`The old code left run ${n} ${status}`)
    }
    // A branch or child that the new code executes again finds nothing, so it cannot hide a lost result.
    world.values = []
    yield* now.work("1 second")
    for (const n of values.keys()) yield* Effect.exit(now.signal(`o-${n}`, "Go"))
    yield* now.work("2 minutes")
    const harms: Array<string> = []
    for (const [n, value] of values.entries()) {
      const [status, seen] = [yield* now.statusOf(`o-${n}`), world.seen.get(`o-${n}`)]
      if (status !== "done") harms.push(`${inspect(value)} is ${status}`)
      else if (!holdsAll(now.module.expected?.(value) ?? value, seen))
        harms.push(`${inspect(value)} became ${inspect(seen)}`)
    }
    return harms
  })
  return { harms, check: await deploy.check() }
}
