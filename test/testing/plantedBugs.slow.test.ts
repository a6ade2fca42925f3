/** Checks that a crash test can fail, by crossing typical bugs with the ordinary ways to write the test. */
import { Context, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { describe, expect, it } from "vitest"
import { isLong } from "../support/long.ts"
import { verdictOf } from "./verdict.ts"

type Entries = Map<string, number>
class Ledger extends Context.Service<Ledger, Entries>()("Ledger") {}
class Cache extends Context.Service<Cache, Map<string, string>>()("Cache") {}

class Payment extends Workflow.durable("Payment", { timeout: "7 days" })
  .signal("Approval")
  .state("Charge", Schema.Void, ["Approve", "Declined"])
  .state("Approve", Schema.Void, ["Shipped", "Expired"])
  .exit("Shipped")
  .exit("Declined")
  .exit("Expired", Schema.Void, { rollback: true })
  .start("Charge") {}

interface StepContext {
  readonly run: { readonly idempotencyKey: string; readonly workKey?: string }
  readonly attempt?: number
}

/** Yields after each call of the bank, so that it can be run as an Effect or an async function. It fails by yielding "503". */
type Step = (tools: {
  bank: Entries
  cache: Map<string, string>
  key: string
  workKey: string
  attempt: number
  isWrong: boolean
}) => Generator<unknown>

interface Plan extends Partial<Record<"charge" | "undo" | "caught" | "approved" | "expired", Step>> {
  readonly ledger: ReadonlyArray<number>
  readonly expires?: true
  /** The documented limit that can hide the bug. */
  readonly limit?: "async" | "variable"
}

const pays = (cents: number, wrongKey = (bank: Entries) => `entry ${bank.size}`): Step =>
  function* ({ bank, isWrong, key }) {
    yield bank.set(isWrong ? wrongKey(bank) : key, cents)
  }

const plans: Record<string, Plan> = {
  "no key": { ledger: [40], charge: pays(40) },
  "a random key": { ledger: [40], charge: pays(40, () => crypto.randomUUID()) },
  "the time as the key": { ledger: [40], charge: pays(40, () => `${process.hrtime.bigint()}`) },
  "the attempt in the key": {
    ledger: [40],
    *charge({ attempt, bank, isWrong, key }) {
      yield bank.set(isWrong ? key + attempt : key, 40)
      if (attempt === 1) yield "503"
    }
  },
  "a mark before the charge": {
    ledger: [0, 40],
    limit: "async",
    *charge({ bank, isWrong, key }) {
      if (isWrong && bank.has("seen")) return
      yield bank.set("seen", 0)
      yield bank.set(key, 40)
    }
  },
  "a mark in place of a key": {
    ledger: [40, 0],
    limit: "async",
    *charge(tools) {
      if (tools.bank.has("seen")) return
      yield* pays(40)(tools)
      yield tools.bank.set("seen", 0)
    }
  },
  "a key in memory": {
    ledger: [40],
    limit: "variable",
    *charge({ bank, cache, isWrong, key }) {
      if (!cache.has(key)) cache.set(key, isWrong ? crypto.randomUUID() : key)
      yield bank.set(cache.get(key)!, 40)
    }
  },
  "no refund": {
    ledger: [],
    expires: true,
    *undo({ bank, isWrong, workKey }) {
      if (!isWrong) yield bank.delete(workKey)
    }
  },
  "an undo with the wrong key": {
    ledger: [],
    expires: true,
    *undo({ bank, isWrong, key, workKey }) {
      yield bank.delete(isWrong ? key : workKey)
    }
  },
  "an undo without a key": { ledger: [40, -40], expires: true, undo: pays(-40) },
  "an undo in two calls": {
    ledger: [-40],
    expires: true,
    limit: "async",
    *undo({ bank, isWrong, key, workKey }) {
      if (isWrong && !bank.has(workKey)) return
      yield bank.delete(workKey)
      yield bank.set(key, -40)
    }
  },
  "an undo from memory": {
    ledger: [],
    expires: true,
    limit: "variable",
    *undo({ bank, cache, isWrong, workKey }) {
      yield bank.delete(isWrong ? (cache.get("receipt") ?? "") : workKey)
    }
  },
  "no key in a catch": {
    ledger: [5],
    caught: pays(5),
    *charge() {
      yield "503"
    }
  },
  "no key in a signal handler": { ledger: [40, 5], approved: pays(5) },
  "no key in a timer": { ledger: [5], expires: true, expired: pays(5) }
}

const defaults: Partial<Plan> = {
  *charge({ bank, cache, key }) {
    cache.set("receipt", key)
    yield bank.set(key, 40)
  },
  *undo({ bank, workKey }) {
    yield bank.delete(workKey)
  }
}

interface Setup {
  readonly world?: "sync" | "fresh" | "succeed"
  readonly inLayer?: true
  readonly reset?: true
  readonly async?: true
  readonly cacheInProcess?: true
  readonly leaks?: true
}

const setups: ReadonlyArray<Setup> = [
  { world: "sync", cacheInProcess: true },
  { world: "fresh", inLayer: true },
  { world: "sync", inLayer: true, leaks: true },
  { world: "succeed", leaks: true },
  { world: "succeed", inLayer: true, reset: true },
  { reset: true },
  { leaks: true },
  { async: true, reset: true },
  { async: true, leaks: true }
]

const judge = (plan: Plan, setup: Setup, isWrong: boolean): Promise<string> => {
  const [ledger, variable] = [new Map<string, number>(), new Map<string, string>()]
  const perform = <A>(
    step: Step | undefined,
    { attempt = 1, run }: StepContext,
    result: A
  ): Effect.Effect<A, "503", Ledger | Cache> => {
    if (step === undefined) return Effect.succeed(result)
    const tools = { attempt, isWrong, key: run.idempotencyKey, workKey: run.workKey ?? "" }
    const asAsync = async () => {
      for await (const answer of step({ ...tools, bank: ledger, cache: variable }))
        if (answer === "503") throw new Error("503")
      return result
    }
    // The engine accepts a Promise wherever it accepts an Effect.
    if (setup.async) return asAsync() as never
    return Effect.gen(function* () {
      for (const answer of step({ ...tools, bank: yield* Ledger, cache: yield* Cache }))
        yield* answer === "503" ? Effect.fail("503" as const) : Effect.sync(() => answer)
      return result
    })
  }
  const { approved, caught, charge, expired, undo } = { ...defaults, ...plan }
  const payment = Payment.implement({
    Charge: Payment.task("Charge", (context) => perform(charge, context, context.to.Approve()))
      .retry({ times: 1, delay: "1 second" })
      .undo((context) => perform(undo, context, undefined))
      .catch((context) => perform(caught, context, context.to.Declined())),
    Approve: Payment.wait("Approve", { Approval: (context) => perform(approved, context, context.to.Shipped()) }).after(
      "2 minutes",
      (context) => perform(expired, context, context.to.Expired())
    )
  })
  const existing = Layer.succeed(Ledger, ledger)
  const bank = setup.world === "succeed" ? existing : Layer.sync(Ledger, () => new Map())
  const test = Testing.crashes(payment, undefined, {
    signals: plan.expires ? [] : [{ at: "1 minute", signal: "Approval" }],
    world: setup.world && (setup.world === "fresh" ? Layer.fresh(bank) : bank),
    process: Layer.sync(Cache, () => (setup.cacheInProcess ? new Map() : variable)),
    reset: setup.reset && (() => ledger.clear()),
    effects: setup.world ? Ledger.useSync((entries) => [...entries.values()]) : () => [...ledger.values()]
  })
  const provided = setup.world && !setup.inLayer ? test : Effect.provide(test, setup.world ? bank : existing)
  return verdictOf(provided, (effects) => String(effects) === String(plan.ledger))
}

const advice = /a run may see what an earlier run left behind.*`reset`.*Layer\.fresh/

describe.each(Object.entries(plans))("a payment with %s", (name, plan) => {
  // The whole table takes minutes, so CI runs only its first column, and the row that depends most on the setup.
  const columns = isLong || name === "a mark before the charge" ? setups : setups.slice(0, 1)

  it.each(columns)("the test fails, unless a stated limit applies (%j)", async (setup) => {
    const isLimited = plan.limit === "async" ? setup.async : plan.limit === "variable" && !setup.cacheInProcess
    const verdict = judge(plan, setup, true)
    if (setup.leaks) await expect(verdict).rejects.toThrow(advice)
    else expect(await verdict).toMatch(isLimited ? /^(fails|passes)/ : /^fails/)
  })

  it.each(columns)("its correct twin passes, unless the ledger is shared (%j)", async (setup) => {
    const verdict = judge(plan, setup, false)
    if (setup.leaks) await expect(verdict).rejects.toThrow(advice)
    else expect(await verdict).toBe("passes")
  })
})
