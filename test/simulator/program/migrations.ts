/** Builds the chain of migrations from every earlier version to a given release. */
import { Effect } from "effect"
import { callsChild, hasBranches, mixedPart } from "../life/Life.ts"
import { defineOrder } from "./definitions.ts"
import type { Program } from "./Program.ts"
import type { Release } from "./releases.ts"
import { nameOf, stepFrom, targetsOf } from "./route.ts"
import { type Coin, type Context, type Definition, Durable, type Move, type Payload } from "./untyped.ts"

const casesOf = ({ business, process, release }: Program, old: Release, next: Release) => {
  const isScaled = next.unit !== old.unit
  const isConverted = isScaled || next.field !== old.field || next.rowField !== old.rowField
  const convert = (payload: Payload) => ({
    ...payload,
    ...(isScaled && { price: 10 * (payload.price ?? 1) }),
    ...(next.field && { currency: "EUR" }),
    ...(next.rowField && { rows: payload.rows.map((row) => ({ ...row, bic: "B" })) })
  })
  const refund = ({ run }: Context) =>
    Effect.retry(
      business.bank.refund({ of: "", payment: run.workKey, key: `${run.workKey}/refund`, isSure: false }, process),
      { times: 2 }
    )
  const [states, undo, undoBranches]: Array<Record<string, unknown>> = [{}, {}, {}]
  for (const step of old.steps) {
    const name = nameOf(step)
    const place = stepFrom(next.steps, step.id)
    const isGone = nameOf(place) !== name
    if (isGone || isConverted) states![name] = ({ payload, to }: Context) => to[nameOf(place)]!(convert(payload))
    if (callsChild(step, mixedPart) || !(release.steps.find(({ id }) => id === step.id) ?? step).undo) continue
    if (isGone && hasBranches(step)) undoBranches![name] = refund
    if (isGone || targetsOf(old.steps, step).some((target) => !targetsOf(next.steps, place!).includes(target)))
      undo![name] = refund
  }
  const store = ({ store }: { store: { coins: ReadonlyArray<Coin> | undefined } }) => ({
    coins: store.coins?.map((coin) => ({ ...coin, worth: 10 * coin.worth }))
  })
  const Move = ({ payload }: { payload: Move }) => ({ iban: payload.account })
  return {
    states,
    undo,
    undoBranches,
    ...(isScaled && { store }),
    ...(next.iban !== old.iban && { signals: { Move } }),
    ...(isConverted && { input: ({ input }: Context) => convert(input) })
  }
}

export const migrationsTo = (program: Program, release: Release, definition: Definition): ReadonlyArray<unknown> => {
  const { before } = release
  if (before === undefined) return []
  const old = defineOrder(program.business.world, before)
  return [Durable.migrate(old, definition, casesOf(program, before, release)), ...migrationsTo(program, before, old)]
}
