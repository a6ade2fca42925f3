/** Checking a new version, and continuing the runs of an old one. */
import assert from "node:assert/strict"
import { writeFileSync } from "node:fs"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { FirstOrder, fromFirst } from "../deployed.ts"
import { deployedModule, sluice } from "../drivers/cli.ts"
import { databases, durableJournals, type Feature } from "../Feature.ts"
import { cartOf, define, implement, lineOf, tags } from "../order.ts"
import { concurrently, range, until, waitForAll } from "../workloads.ts"

const firstOrder = FirstOrder.implement({ Approve: FirstOrder.wait("Approve", { Go: ({ to }) => to.Done(0) }) })

/** Leaves runs of the first version waiting in the journal. */
const startOldRuns = (size: number) =>
  Effect.gen(function* () {
    const ids = yield* concurrently(range(size), (n) => Durable.start(FirstOrder, cartOf(n)))
    yield* until(Effect.map(Durable.counts(FirstOrder), ({ waiting }) => waiting === size))
    return ids
  }).pipe(Effect.provide(Durable.layer(firstOrder, { tags })))

/** The source of a module with a chain of states. `extraField` makes it a compatible change of the published one. */
const chainSource = (size: number, extraField: string) => `
import { Schema } from "effect"
import { Workflow } from "sluice"
const Chain = Workflow.durable("Chain", { timeout: "7 days" })
${range(size)
  .map((n) => `.state("S${n}", Schema.Struct({ id: Schema.String, f${n}: Schema.Int, ${extraField} }), ["S${n + 1}"])`)
  .join("\n")}
  .exit("S${size}").start("S0")
export const chain = Chain.implement({
${range(size)
  .map((n) => `S${n}: ({ payload, to }) => to.S${n + 1}({ id: payload.id, f${n + 1}: 1 }),`)
  .join("\n")}
})`

export const deploys: Readonly<Record<string, Feature>> = {
  "migrations: old runs that wake": {
    journals: durableJournals,
    sizes: { effect: 25, promise: 25 },
    open: Effect.fnUntraced(function* ({ serve, size, storage, timed }) {
      const { Order, waiting } = define(storage.kind)
      const journal = Layer.succeedContext(yield* Layer.build(storage.journal))
      return Effect.gen(function* () {
        const ids = yield* Effect.provide(startOldRuns(size), journal)
        const { runs } = yield* serve(Order, implement(Order, waiting), { journal, migrations: [fromFirst] })
        const waking = concurrently(ids, (id, n) => runs.signal(id, "Go", lineOf(n)))
        // The migration doubles the lines.
        yield* timed(Effect.andThen(waking, waitForAll(runs, ids, 2)))
      })
    })
  },

  "deploy check: stored runs": {
    journals: databases,
    sizes: { cli: 50 },
    open: Effect.fnUntraced(function* ({ size, storage, timed }) {
      yield* Effect.provide(startOldRuns(size), storage.journal)
      return Effect.map(timed(sluice("runs", "check", deployedModule, ...storage.flags)), (report) =>
        assert.match(report.replaceAll(",", ""), new RegExp(`\\b${size} runs`))
      )
    })
  },

  "deploy check: changed states": {
    journals: ["none"],
    sizes: { cli: 3 },
    open: Effect.fnUntraced(function* ({ size, storage: { path }, timed }) {
      writeFileSync(`${path}-old.mts`, chainSource(size, ""))
      writeFileSync(`${path}.mts`, chainSource(size, "note: Schema.optionalKey(Schema.String)"))
      for (const name of [`${path}-old`, path]) yield* sluice("publish", `${name}.mts`)
      return Effect.map(timed(sluice("check", `${path}.mts`, "--against", `${path}-old.published.mts`)), (report) =>
        assert.match(report, /Chain, version 1/)
      )
    })
  }
}
