/** Checks that the typed HTTP client has exactly the endpoints and the data that its group exposes. */
import { type Effect, Schema, type Stream } from "effect"
import { HttpApi, type HttpApiClient } from "effect/http-api"
import { Workflow } from "sluice"
import * as Http from "sluice/http"
import { expectError, expectType } from "tsd"
import type { IsEqual, KeysOfUnion } from "type-fest"

class Payout extends Workflow.durable("Payout", { timeout: "1 day" })
  .signal("Approval")
  .signal("Withdrawal")
  .state("Approve", Schema.Int, ["Paid"])
  .exit("Paid", Schema.Int)
  .start("Approve") {}

const api = HttpApi.make("Market").add(
  Http.group(Payout, { endpoints: ["start", "list", "get", "history", "events", "cancel", "retry", "signals"] }),
  Http.group(Payout, { name: "Some", endpoints: ["get", "history", "signalWithdrawal"], showData: true }),
  Http.group(Payout, { name: "Hidden", endpoints: ["start", "history", "events", "signals"], showData: false })
)
type Client = HttpApiClient.ForApi<typeof api>
declare const client: Client

// The `endpoints` option selects the client's methods. `history` includes `visit`, and `signals` includes every signal.
type Signals = "signalApproval" | "signalWithdrawal"
type Fixed = "start" | "list" | "get" | "history" | "visit" | "events" | "cancel" | "retry"
expectType<IsEqual<keyof Client["Payout"], Fixed | Signals>>(true)
expectType<IsEqual<keyof Client["Some"], "get" | "history" | "visit" | "signalWithdrawal">>(true)
expectType<IsEqual<keyof Client["Hidden"], "start" | "history" | "visit" | "events" | Signals>>(true)
const webhooks = HttpApi.make("Hooks").add(Http.group(Payout, { endpoints: ["startBySignal", "signals"] }))
expectType<IsEqual<keyof HttpApiClient.ForApi<typeof webhooks>["Payout"], Signals>>(true)
expectError(Http.group(Payout, { endpoints: ["signalRefusal"] }))
expectError(Http.group(Payout, { endpoints: ["visit"] }))

// With `showData: false`, no response type contains the run's data.
type DataIn<Answer> = Extract<KeysOfUnion<Answer>, "input" | "payload" | "outcome" | "store" | "events">
const params = { id: "p-1" }
const shown = client.Some.get({ params })
const started = client.Hidden.start({ payload: { input: 100 } })
const history = client.Hidden.history({ params, query: {} })
const events = client.Hidden.events({ params, query: {} })
expectType<IsEqual<DataIn<Effect.Success<typeof shown>>, "input" | "payload" | "outcome" | "store" | "events">>(true)
expectType<IsEqual<DataIn<Effect.Success<typeof started>>, never>>(true)
expectType<IsEqual<DataIn<Effect.Success<typeof history>[number]>, never>>(true)
expectType<IsEqual<DataIn<Stream.Success<Effect.Success<typeof events>>["data"]>, never>>(true)

// By default, a run has its outcome and progress, and its steps have no data.
const published = client.Payout.get({ params })
const steps = client.Payout.history({ params, query: {} })
declare const run: Effect.Success<typeof published>
expectType<IsEqual<DataIn<typeof run>, "outcome" | "events">>(true)
expectType<number | undefined>(run.outcome?.payload)
expectType<IsEqual<DataIn<Effect.Success<typeof steps>[number]>, never>>(true)
