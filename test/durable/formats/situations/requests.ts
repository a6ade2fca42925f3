/** Requests that their senders repeat after the upgrade. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { refuse, request, service } from "../names/service.ts"
import type { Situation } from "./situation.ts"

/** The handler of a request has paid, and then failed its run. */
export const refusedRequest = (name: string): Situation => {
  class Tab extends Workflow.durable(name, { timeout: Infinity })
    .failure(Schema.String)
    .signal("Tip", Schema.Void, { reply: Schema.String })
    .signal("Close")
    .state("Open", Schema.Void, ["Done"])
    .exit("Done")
    .start("Open") {}

  const Open = Tab.wait("Open", {
    Tip: (c) => Effect.as(Effect.andThen(request(c, "tip"), refuse), c.stay("thanks")),
    Close: ({ to }) => to.Done()
  })
  const live = Durable.layer(Tab.implement({ Open }))
  const work = Durable.work(live)
  const tip = Durable.signal(Tab, name, { signal: "Tip", id: "mail" }).pipe(
    Effect.catch(({ _tag }) => Effect.succeed(_tag)),
    Effect.provide(live)
  )
  return {
    name,
    resume: Effect.tap(tip, work)
  }
}

/** The schema of the input computes a default, which differs when the start is repeated. */
export const repeatedStart = (name: string): Situation => {
  const day = Schema.Int.pipe(Schema.withDecodingDefaultKey(Effect.sync(() => (service.isLeaving ? 1 : 2))))
  class Invoice extends Workflow.durable(name, { timeout: Infinity })
    .failure(Schema.String)
    .state("Send", Schema.Struct({ customer: Schema.String, day }), ["Done"])
    .exit("Done")
    .start("Send") {}

  const invoice = Invoice.implement({ Send: (c) => Effect.as(request(c, `send day ${c.payload.day}`), c.to.Done()) })
  const start = Effect.suspend(() => Invoice.decodeInput({ customer: "c-1" })).pipe(
    Effect.flatMap((input) => Durable.start(Invoice, input, { id: name })),
    Effect.match({ onSuccess: () => "accepted", onFailure: ({ _tag }) => _tag }),
    Effect.provide(Durable.client(Invoice))
  )
  return { name, mark: "start request", leave: start, resume: Effect.tap(start, Durable.work(Durable.layer(invoice))) }
}
