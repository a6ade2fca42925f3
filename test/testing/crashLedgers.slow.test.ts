/** What a crash test's `effects` may return, and what the test shares between its runs. */
import {
  Chunk,
  Context,
  Effect,
  Exit,
  HashMap,
  Layer,
  MutableHashMap,
  MutableRef,
  Option,
  Ref,
  Result,
  Schema,
  SubscriptionRef,
  SynchronizedRef,
  TxRef
} from "effect"
import { Workflow } from "sluice"
import * as Guard from "sluice/guard"
import * as Testing from "sluice/testing"
import { describe, expect, it } from "vitest"
import { verdictOf, withLog } from "./verdict.ts"

class Pay extends Workflow.durable("Pay", { timeout: "1 day" })
  .state("Charge", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

const paying = (charge: () => unknown) =>
  Pay.implement({
    Charge: ({ to }) => {
      charge()
      return to.Paid()
    }
  })

class WithGetter {
  readonly #entries: Array<number>
  constructor(entries: Array<number>) {
    this.#entries = entries
  }
  get entries() {
    return this.#entries
  }
  get reading() {
    return Effect.sync(() => this.#entries)
  }
  count() {
    return this.#entries.length
  }
}

class WithMethod {
  readonly outages = []
  readonly #entries: Array<number>
  constructor(entries: Array<number>) {
    this.#entries = entries
  }
  count() {
    return this.#entries.length
  }
}

class WithReceipt {
  static readonly receipt = new (class Receipt {})()
  readonly cents = 40
  get receipt() {
    return WithReceipt.receipt
  }
}

type Holder = (entries: Array<number>) => unknown

const visible: Record<string, Holder> = {
  "an array": (entries) => entries,
  "a Map": (entries) => new Map([["Ada", entries]]),
  "a Ref": Ref.makeUnsafe,
  "a MutableRef": MutableRef.make,
  "a SynchronizedRef": SynchronizedRef.makeUnsafe,
  "a TxRef": TxRef.makeUnsafe,
  "a fake with a Ref": (entries) => ({ entries: Ref.makeUnsafe(entries) }),
  "an Option": Option.some,
  "a Result": Result.succeed,
  "an Exit": Exit.succeed,
  "a Chunk": Chunk.of,
  "a HashMap": (entries) => HashMap.make(["Ada", entries]),
  "a MutableHashMap": (entries) => MutableHashMap.make(["Ada", entries]),
  "a fake with a public ledger": (entries) => ({ entries, count: () => entries.length }),
  "a class with a getter": (entries) => new WithGetter(entries)
}

const hidden: Record<string, Holder> = {
  "a private field": (entries) => new WithMethod(entries),
  "a nested private field": (entries) => ({ banks: [new WithMethod(entries)] }),
  "an Option of an instance without fields": () => Option.some(new (class Receipt {})()),
  "a getter of an instance without fields": () => new WithReceipt(),
  "a Ref of an instance without fields": () => Ref.makeUnsafe(new (class Receipt {})()),
  "a closure": (entries) => ({ isDown: false, count: () => entries.length }),
  "an Effect that has not run": (entries) => ({ count: Effect.sync(() => entries.length) }),
  "a WeakMap": (entries) => new WeakMap([[Pay, entries]])
}

describe.each(["a function", "an Effect"])("`effects` is %s that always returns the same object", (form) => {
  const judge = (hold: Holder, isWrong: boolean) => {
    const entries: Array<number> = []
    const ledger = hold(entries)
    const pay = paying(() => (isWrong || entries.length === 0) && entries.push(40))
    const effects = form === "an Effect" ? Effect.succeed(ledger) : () => ledger
    return verdictOf(Testing.crashes(pay, undefined, { effects, reset: () => entries.splice(0) }))
  }

  it.each(Object.entries(visible))("only a double charge fails the test (%s)", async (_, hold) => {
    expect(await judge(hold, true)).toMatch(/^fails/)
    expect(await judge(hold, false)).toBe("passes")
  })

  it.each(Object.entries(hidden))("the test is rejected if it cannot see the charges (%s)", async (_, hold) => {
    for (const isWrong of [true, false])
      await expect(judge(hold, isWrong)).rejects.toThrow("return the entries of the ledger")
  })
})

const pay = paying(() => {})

it("an Effect may return immutable data, an iterator, or an instance whose methods the test calls", async () => {
  for (const make of [() => HashMap.make(["Ada", 40]), () => [40].values(), () => Buffer.from("40")])
    expect(await verdictOf(Testing.crashes(pay, undefined, { effects: Effect.sync<unknown>(make), reset() {} }))).toBe(
      "passes"
    )
  const [report] = await withLog(
    Testing.crashes(pay, undefined, { effects: Effect.sync(() => new WithGetter([40])), reset() {} })
  )
  expect(report.effects.count()).toBe(1)
})

it.each([
  [false, /^passes/],
  [true, /^fails/]
])("only the value of a SubscriptionRef counts (double charge: %s)", async (isWrong, verdict) => {
  const cents = Effect.runSync(SubscriptionRef.make(0))
  const pay = paying(() => Effect.runSync(SubscriptionRef.update(cents, (paid) => (isWrong ? paid + 40 : 40))))
  const test = Testing.crashes(pay, undefined, {
    effects: Effect.succeed(cents),
    reset: () => SubscriptionRef.set(cents, 0)
  })
  expect(await verdictOf(test, (ref) => Effect.runSync(SubscriptionRef.get(ref)) === 40)).toMatch(verdict)
})

describe.each(["a function", "an Effect"])("only the content of a Ref counts if `effects` is %s", (form) => {
  const judge = <R>(
    make: () => R,
    add: (ref: R) => Effect.Effect<unknown>,
    empty?: (ref: R) => Effect.Effect<unknown>
  ) => {
    let ref = make()
    const effects = form === "an Effect" ? Effect.sync(() => ({ ref })) : () => ({ ref })
    const reset = () => {
      if (empty === undefined) ref = make()
      return empty?.(ref)
    }
    return verdictOf(
      Testing.crashes(
        paying(() => Effect.runSync(add(ref))),
        undefined,
        { effects, reset }
      )
    )
  }

  it.each([
    [(_: number) => 40, /^passes/],
    [(cents: number) => cents + 40, /^fails/]
  ])("the charge is %s", async (charge, verdict) => {
    const [synchronized, transactional] = [() => SynchronizedRef.makeUnsafe(0), () => TxRef.makeUnsafe(0)]
    expect(await judge(synchronized, SynchronizedRef.update(charge))).toMatch(verdict)
    expect(await judge(synchronized, SynchronizedRef.update(charge), SynchronizedRef.set(0))).toMatch(verdict)
    expect(await judge(transactional, TxRef.update(charge))).toMatch(verdict)
    expect(await judge(transactional, TxRef.update(charge), TxRef.set(0))).toMatch(verdict)
  })
})

it("the report's copies of a TxRef and a SynchronizedRef can be used", async () => {
  const effects = () => [TxRef.makeUnsafe(40), SynchronizedRef.makeUnsafe(40)] as const
  const [report] = await withLog(Testing.crashes(pay, undefined, { effects, reset() {} }))
  const [transactional, synchronized] = report.effects
  expect(Effect.runSync(Effect.all([TxRef.get(transactional), SynchronizedRef.getAndSet(synchronized, 0)]))).toEqual([
    40, 40
  ])
})

it("each run may return a new Ref, and the report's Ref can be read", async () => {
  const [report] = await withLog(Testing.crashes(pay, undefined, { effects: () => Ref.makeUnsafe([40]), reset() {} }))
  Testing.assertSurvives(report)
  expect(Effect.runSync(report.effects.pipe(Ref.get))).toEqual([40])
})

it("an Effect that returns nothing is rejected, but a test without `effects` is not", async () => {
  await expect(verdictOf(Testing.crashes(pay, undefined, { effects: Effect.void, reset() {} }))).rejects.toThrow(
    "nothing"
  )
  expect(await verdictOf(Testing.crashes(pay, undefined))).toBe("passes")
})

it("a Layer that the test provides is built once, and `effects` is called once for each run", async () => {
  class Table extends Context.Service<Table, object>()("Table") {}
  let [builds, reads] = [0, 0]
  const world = Layer.sync(Table, () => ({ build: builds++ }))
  const options = { world, effects: () => ++reads > 0 }
  const [{ crashes }] = await withLog(
    Effect.provide(Testing.crashes(pay, undefined, { ...options, reset() {} }), world)
  )
  expect([builds, reads]).toEqual([1, crashes.length + 1])
  await expect(withLog(Effect.provide(Testing.crashes(pay, undefined, options), world))).rejects.toThrow(
    "the test itself provides 'Table' of `world`"
  )
})

it("`Guard.layer` keeps its counts between runs, unless it is suspended", async () => {
  const limited = Pay.implement({
    Charge: Pay.task("Charge", ({ to }) => to.Paid()).guard(
      Guard.rateLimiter({ key: "bank", limit: 2, window: "1 minute" })
    )
  })
  expect(await verdictOf(Testing.crashes(limited, undefined, { process: Guard.layer() }))).toMatch(/^fails/)
  expect(await verdictOf(Testing.crashes(limited, undefined, { process: Layer.suspend(() => Guard.layer()) }))).toBe(
    "passes"
  )
})

it("a crash test says when its patience with a Promise runs out after a crash", async () => {
  let calls = 0
  const slow = Pay.implement({
    Charge: Pay.task("Charge", async ({ to }) => {
      if (++calls === 2) await new Promise(() => {})
      return to.Paid()
    }).timeout("1 minute")
  })
  const [report] = await withLog(
    Testing.crashes(slow, undefined, {
      patience: 50,
      reset: () => {
        calls = 0
      }
    })
  )
  expect(() => Testing.assertSurvives(report)).toThrow("with a Promise ran out in state 'Charge'")
})
