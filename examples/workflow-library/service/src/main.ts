import { Console, Effect, Layer, Stream } from "effect"
import { Mailer, Purchases } from "./Purchases.ts"

const mailer = Layer.succeed(Mailer, { send: (text) => Console.log(`Mail: ${text}`) })

const buyLamp = Purchases.use((purchases) =>
  Stream.runForEach(
    purchases.request("purchase-1", "lamp"),
    Effect.fn(function* ({ status, text }) {
      yield* Console.log(`${status}: ${text}`)
      if (status === "Wait") yield* purchases.approve("purchase-1")
    })
  )
)

await Effect.runPromise(Effect.provide(buyLamp, Layer.provide(Purchases.layer, mailer)))
