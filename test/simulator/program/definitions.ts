/** Builds a release's workflow definitions: the root order workflow and its children. */
import { Schema } from "effect"
import { z } from "zod"
import { allSteps, type Life, needsApproval, type Step } from "../life/Life.ts"
import type { World } from "../world/World.ts"
import { deskTimeoutMillis } from "./desk.ts"
import { declarePhases, type Phase, phasesOf } from "./phases.ts"
import type { Release } from "./releases.ts"
import { nameOf, targetsOf } from "./route.ts"
import { type Builder, type Definition, Workflow } from "./untyped.ts"

type Fields = Pick<Release, "field" | "rowField" | "unit" | "stamp" | "iban">

const withSchema = ({ field, iban, rowField, stamp, unit }: Fields) => {
  const { BigInt, Date, Int, String: text, optional } = Schema
  const row = Schema.Struct({
    id: text,
    account: text,
    cents: BigInt,
    since: Date,
    note: optional(text),
    ...(rowField && { bic: text })
  })
  const fields = { path: text, looped: Schema.Array(text), rows: Schema.Array(row), fee: Int, receipt: optional(text) }
  const payload = Schema.Struct({ ...fields, ...(field && { currency: text }), ...(unit && { price: optional(Int) }) })
  const coins = Schema.Array(
    Schema.Struct({ tip: text, worth: Int, isStamped: Schema.Boolean, ...(stamp && { stamp: optional(text) }) })
  )
  const move = iban ? Schema.Struct({ iban: optional(text) }) : Schema.Struct({ account: text })
  return { coins, move, text, texts: Schema.Array(text), payload, value: Schema.Struct({ receipt: text, fee: Int }) }
}

const withZod = ({ field, iban, rowField, stamp, unit }: Fields) => {
  const text = z.string()
  const columns = { id: text, account: text, cents: z.coerce.bigint(), since: z.coerce.date(), note: text.optional() }
  const row = z.object({ ...columns, ...(rowField && { bic: text }) })
  const fields = { path: text, looped: z.array(text), rows: z.array(row), fee: z.int(), receipt: text.optional() }
  const payload = z.object({ ...fields, ...(field && { currency: text }), ...(unit && { price: z.int().optional() }) })
  const coins = z.array(
    z.object({ tip: text, worth: z.int(), isStamped: z.boolean(), ...(stamp && { stamp: text.optional() }) })
  )
  const move = iban ? z.object({ iban: text.optional() }) : z.object({ account: text })
  return { coins, move, text, texts: z.array(text), payload, value: z.object({ receipt: text, fee: z.int() }) }
}

export const schemasOf = ({ zod }: Life, fields: Fields = {}) => (zod ? withZod(fields) : withSchema(fields))

/** Whether every state of the order handles the signals `Tip`, `Move` and `Halt`. */
export const hasSharedSignals = ({ acts = [], events = [] }: Life): boolean =>
  [...events, ...acts].some(({ act }) => act === "tip" || act === "move" || act === "halt")

interface Options {
  readonly version?: number
  readonly timeout: number | undefined
}

const begin = (name: string, { noJournal }: Life, { timeout = Number.POSITIVE_INFINITY, version }: Options): Builder =>
  noJournal ? Workflow.define(name, { version }) : Workflow.durable(name, { version, timeout })

const finish = (
  start: Builder,
  life: Life,
  steps: ReadonlyArray<Step>,
  fields: Fields,
  phases: ReadonlyArray<Phase>,
  finalExit?: true
): Definition => {
  const { payload, text } = schemasOf(life, fields)
  const final = (isFinal: true | undefined) => (isFinal ? [{ final: true }] : [])
  let builder = start
  for (const step of steps) {
    const refusal = phases.some(({ states }) => states.includes(nameOf(step))) ? [] : ["Refused"]
    builder = builder.state(nameOf(step), payload, [...targetsOf(steps, step), ...refusal], ...final(step.final))
  }
  builder = builder.exit("Done", payload, ...final(finalExit)).exit("Refused", text, { rollback: true })
  return class extends declarePhases(builder, phases).start(nameOf(steps[0])) {} as Definition
}

/** Makes the list long from the start, because the journal only stores long lists as incremental appends. */
export const firstLine = "-".repeat(1024)

export const defineOrder = ({ life, suffix }: World, release: Release): Definition => {
  const { coins, move, text, texts } = schemasOf(life, release)
  let builder = begin(`Order${suffix}`, life, { version: release.version, timeout: life.runTimeout })
    .store({ account: text, tips: texts, coins }, { account: "first", tips: [], coins: [] })
    .signal("Tip", text, ...(life.tipReply ? [{ reply: text }] : []))
    .signal("Move", move, { reply: text })
    .signal("Halt", text, { reply: text })
  if (life.appends) builder = builder.store({ lines: texts }, { lines: [firstLine] })
  if (life.stream) builder = builder.event("Said", text, { keep: "all" })
  if (hasSharedSignals(life) && life.phases === undefined) builder = builder.fallback(["Refused"])
  if (life.limit)
    builder = builder.tag(
      "customer",
      text,
      life.limit === "rate" ? { rate: { limit: 1, window: "1 minute" } } : { concurrency: life.limit }
    )
  for (const { id, request } of release.steps.filter(needsApproval))
    builder = builder.signal(`Ok${id}`, text, ...(request ? [{ reply: text, early: request }] : []))
  return finish(builder, life, release.steps, release, phasesOf(life, release.steps, hasSharedSignals(life)))
}

const childTimeoutMillis = 60_000

/** Returns the name and timeout of each workflow that has one under `Workflow.durable`. */
export const timeoutsOf = ({ life, suffix }: World): ReadonlyArray<readonly [string, number]> => [
  ...(life.runTimeout ? [[`Order${suffix}`, life.runTimeout] as const] : []),
  ...(life.letters ? [[`Desk${suffix}`, deskTimeoutMillis] as const] : []),
  ...allSteps(life.steps).flatMap(({ child, id }) =>
    child?.expires ? [[`Child${id}_${suffix}`, childTimeoutMillis] as const] : []
  )
]

export const defineChild = ({ life, suffix }: World, { child, id }: Step): Definition => {
  const start = begin(`Child${id}_${suffix}`, life, { timeout: child!.expires && childTimeoutMillis })
  return finish(start, life, child!.steps, {}, phasesOf(life, child!.steps, false), child!.finalExit)
}

/** Returns the `tags` option for the order's worker and client Layers. */
export const tagsOf = ({ limit }: Life): object => (limit ? { tags: () => ({ customer: "c-1" }) } : {})
