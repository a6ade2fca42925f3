/** A durable run calls the `.with` of an activity that has an undo once, and stores its value. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, everySecond, playWith } from "../../support/business.ts"
import { untyped } from "../../support/loose.ts"
import { keepUp } from "../../support/processes.ts"

class Money extends Schema.Class<Money>("Money")({ cents: Schema.Int }) {}

class Sale extends Workflow.durable("Sale", { timeout: "7 days" })
  .state("Charge", Schema.Struct({ price: Money }), ["Dropped"])
  .exit("Dropped", Schema.Void, { rollback: true })
  .start("Charge") {}

type Order = Workflow.Payload<typeof Sale, "Charge">

const playSale = playWith(Durable.client(Sale))
const startSale = Durable.start(Sale, { price: new Money({ cents: 500 }) }, { id: "s" })

/** The work fails for each input that `isRefused`. */
const saleOf = <Input>(
  inputOf: (context: { readonly payload: Order; readonly input: Order }) => Input,
  isRefused: (input: Input, attempt: number) => boolean = () => false
) => {
  const [charged, refunded] = [[] as Array<Input>, [] as Array<Input>]
  const card = Workflow.activity((input: Input, { attempt }) => {
    charged.push(input)
    return isRefused(input, attempt) ? Effect.fail("refused") : Effect.void
  }, Schema.Void)
    .policy((work) => work.retry(everySecond(1)))
    .undo(({ input }) => void refunded.push(input))
  const Charge = Workflow.perform(Sale, "Charge", { card: card.with(untyped<typeof inputOf & (() => never)>(inputOf)) })
  return {
    charged,
    refunded,
    workers: Durable.layer(Sale.implement({ Charge: Charge.join(Join.all, ({ to }) => to.Dropped()) }))
  }
}

it.live("every attempt and the undo receive one input although `.with` changes, wherever a kill strikes", () =>
  Effect.gen(function* () {
    const sell = (kill: number) =>
      playSale(function* ({ memory }) {
        let [quotes, boundaries] = [0, 0]
        const { charged, refunded, workers } = saleOf(
          () => ({ quote: ++quotes }),
          (_, attempt) => attempt === 1
        )
        yield* startSale
        yield* keepUp(memory, workers, undefined, () => ++boundaries === kill)
        yield* Durable.wait(Sale, "s")
        expect([charged.length > 1, refunded.length > 0]).toEqual([true, true])
        expect(new Set([...charged, ...refunded].map(({ quote }) => quote)).size, `kill: ${kill}`).toBe(1)
        return boundaries
      })
    for (let kill = yield* sell(0); kill > 0; kill--) yield* sell(kill)
  })
)

it.live.each(["payload", "input"] as const)("a class instance from the %s keeps its class", (source) =>
  playSale(function* () {
    const { charged, refunded, workers } = saleOf((context) => ({ amount: context[source].price, at: new Date(5) }))
    yield* Effect.all([boot(workers), startSale, Durable.wait(Sale, "s")])
    const input = { amount: new Money({ cents: 500 }), at: new Date(5) }
    expect([charged, refunded]).toStrictEqual([[input], [input]])
  })
)

it.live.each([
  ["a class instance at `.amount`", { amount: new Money({ cents: 1 }) }],
  ["a function at `.amount`", { amount: () => 1 }]
] as const)("an input with %s blocks the run before the work starts", ([what, input]) =>
  playSale(function* () {
    const { charged, refunded, workers } = saleOf(() => input)
    yield* Effect.all([boot(workers), startSale, Effect.sleep(5000)])
    const { reason, status } = yield* Durable.get(Sale, "s")
    yield* Effect.all([Durable.cancel(Sale, "s"), Effect.sleep(5000)])
    expect([status, charged, refunded]).toEqual(["blocked", [], []])
    expect(reason).toContain(
      `The input of activity 'card' in state 'Charge' cannot be stored for its undo, because it has ${what}`
    )
  })
)

it.live.each([
  ["succeeds", 500, [-500, -500, 500]],
  ["fails again", -1, [-500, -500, -1, -1]]
] as const)(
  "after an operator's retry with a new `.with`, the undo of work that %s gets the new input",
  ([, cents, attempts]) =>
    playSale(function* () {
      let price = -500
      const { charged, refunded, workers } = saleOf(
        () => price,
        (cents) => cents < 0
      )
      yield* Effect.all([boot(workers), startSale, Effect.sleep(5000)])
      price = cents
      yield* Effect.all([
        Durable.retry(Sale, "s"),
        Effect.sleep(5000),
        Effect.ignore(Durable.cancel(Sale, "s")),
        Effect.sleep(5000)
      ])
      expect([charged, refunded]).toEqual([attempts, [cents]])
    })
)
