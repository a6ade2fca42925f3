/** A run calls one handler at a time, so a request from its own async handler cannot have its turn until that has ended. */
import { Deferred, Effect, Layer, ManagedRuntime, Schema } from "effect"
import * as Durable from "sluice/durable"
import { describe, expect, it } from "vitest"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { declare, inMemoryLayer } from "../support/bothWays.ts"
import { untyped } from "../support/loose.ts"

describe.each([false, true])("an async handler (durable: %s)", (isDurable) => {
  const Cart = declare("Cart", isDurable)
    .signal("Pay")
    .signal("Total", Schema.Void, { reply: Schema.String })
    .signal("Receipt", Schema.Void, { reply: Schema.String })
    .state("Open", Schema.Void, ["Paid"])
    .state("Paid", Schema.Void, ["Done"])
    .exit("Done")
    .start("Open")
  type Ask = (request: "Total" | "Receipt") => Promise<string>

  /** Calls `pay` in the handler of `Pay`, which then stays or leaves. Returns the answer that `pay` reports. */
  const answerOf = async (pay: (ask: Ask, report: (answer: string) => void) => Promise<"stay" | "leave">) => {
    const reported = Deferred.makeUnsafe<string>()
    const report = (answer: string) => void Deferred.doneUnsafe(reported, Effect.succeed(answer))
    const ask: Ask = (request) =>
      runtime.runPromise(Effect.catch(Cart.signal("c", request), ({ _tag }) => Effect.succeed(_tag)))
    const cart = Cart.implement({
      Open: Cart.wait("Open", {
        Pay: async ({ stay, to }) => ((await pay(ask, report)) === "stay" ? stay() : to.Paid()),
        Total: ({ stay }) => stay("total")
      }),
      Paid: Cart.wait("Paid", { Receipt: ({ to }) => to.Done().reply("receipt") })
    })
    const journal = Layer.succeed(Durable.Journal, make(new MemoryDatabase()))
    const layer = isDurable ? Layer.provide(Durable.layer(untyped<never>(cart)), journal) : inMemoryLayer(cart)
    const runtime = ManagedRuntime.make(untyped<Layer.Layer<Effect.Services<ReturnType<typeof Cart.fork>>>>(layer))
    const paying = Effect.andThen(Cart.fork(undefined, { id: "c" }), Cart.signal("c", "Pay"))
    const answer = await runtime.runPromise(Effect.scoped(Effect.andThen(paying, Deferred.await(reported))))
    await runtime.dispose()
    return answer
  }

  it("gets `NotWaiting` if it awaits a request that its state does not handle", async () => {
    const answer = await answerOf(async (ask, report) => {
      await new Promise(setImmediate)
      report(await ask("Receipt"))
      return "stay"
    })
    expect(answer).toBe("NotWaiting")
  })

  it("may send a request that it does not await", async () => {
    const answer = await answerOf(async (ask, report) => {
      void ask("Total").then(report)
      await new Promise(setImmediate)
      return "stay"
    })
    expect(answer).toBe("total")
  })

  it("may leave code behind that sends a request to the next state", async () => {
    const answer = await answerOf(async (ask, report) => {
      setImmediate(() => void ask("Receipt").then(report))
      return "leave"
    })
    expect(answer).toBe("receipt")
  })
})
