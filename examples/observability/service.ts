/**
 * The ad exchange as a service. It accepts bid requests over HTTP, and exports traces, logs and metrics.
 */
import { createServer } from "node:http"
import * as NodeHttpClient from "@effect/platform-node/NodeHttpClient"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { ByteSize, Config, Effect, Layer, Metric } from "effect"
import { HttpIncomingMessage, HttpMiddleware, HttpRouter, HttpServerResponse } from "effect/http"
import { Otlp, OtlpSerialization, PrometheusMetrics } from "effect/observability"
import * as Metrics from "sluice/metrics"
import * as Observer from "sluice/observer"
import { match, P } from "ts-pattern"
import { Bidders, bidders } from "../ad-exchange/bidders.ts"
import { adExchange } from "../ad-exchange/handlers.ts"
import { parseRequest } from "../ad-exchange/parse.ts"
import { Partners } from "../ad-exchange/partners.ts"
import { live } from "../ad-exchange/program.ts"
import { Tracking } from "../ad-exchange/services.ts"

/** The limit on request bodies. A typical bid request is only a few kilobytes. */
const maxBodySize = ByteSize.fromInputUnsafe("1 MiB")

/** Responds as OpenRTB requires: with a bid response, or with an empty response if there is no bid. */
const bid = HttpRouter.add("POST", "/bid", (request) =>
  Effect.gen(function* () {
    const text = yield* Effect.provideService(request.text, HttpIncomingMessage.MaxBodySize, maxBodySize)
    const outcome = yield* adExchange.run(yield* parseRequest(text))
    return match(outcome)
      .with({ _tag: "Filled" }, ({ payload }) => HttpServerResponse.jsonUnsafe(payload))
      .with({ _tag: "NoFill" }, () => HttpServerResponse.empty())
      .with({ _tag: "Invalid" }, ({ payload }) => errorResponse(400, payload.reason))
      .exhaustive()
  }).pipe(
    Effect.catchTags({
      Malformed: ({ message }) => Effect.succeed(errorResponse(400, message)),
      HttpServerError: ({ message, reason }) =>
        Effect.succeed(
          match(reason)
            .with({ reason: "BodyTooLarge" }, () => errorResponse(413, "A bid request of more than 1 MiB"))
            .otherwise(() => errorResponse(400, message))
        )
    })
  )
)

const errorResponse = (status: number, reason: string) => HttpServerResponse.jsonUnsafe({ reason }, { status })

const answers = Metric.counter("ad_exchange.answers", { description: "Answers of partners", incremental: true })
const answerOf = { BranchSucceeded: "in time", BranchFailed: "failed", BranchInterrupted: "too late" } as const
const answered = P.union("BranchSucceeded", "BranchFailed", "BranchInterrupted")

/**
 * Counts each partner's answers by outcome. A failed or late answer does not fail the run, so without this metric
 * nobody would notice.
 */
const partnerHealth = Observer.layer((event) =>
  match(event)
    .with({ _tag: answered, workflow: "AdExchange", state: "RequestBids", branch: P.string }, ({ _tag, branch }) =>
      Metric.update(Metric.withAttributes(answers, { partner: branch, answer: answerOf[_tag] }), 1)
    )
    .otherwise(() => Effect.void)
)

/** Sends the exchange's tracking events to the log. Sluice adds the run id and the state to each line. */
const tracking = Layer.succeed(Tracking, {
  record: ({ kind, ...fields }) => Effect.annotateLogs(Effect.log(kind), fields),
  events: Effect.succeed([])
})

/** The usual partners, plus one that is always down, so that the telemetry has failures to show. */
const partners = Layer.unwrap(
  Bidders.useSync(({ partners }) => Partners.layer([...partners, { name: "Down", url: "http://127.0.0.1:2/bid" }]))
).pipe(Layer.provide(NodeHttpClient.layerUndici))

/**
 * Exports telemetry over OTLP, configured by the standard `OTEL_*` variables. Runs need no further setup to be traced.
 */
const telemetry = Otlp.layerFromConfig({ resource: { serviceName: "ad-exchange" } }).pipe(
  Layer.provide([OtlpSerialization.layerJson, NodeHttpClient.layerUndici])
)

const server = NodeHttpServer.layerConfig(createServer, {
  host: Config.succeed("127.0.0.1"),
  port: Config.Int("PORT").pipe(Config.withDefault(8080))
})

/** Serves `/metrics`, converting metric names to Prometheus conventions. */
const prometheus = PrometheusMetrics.layerHttp({ metricNameMapper: Metrics.prometheusName })

/**
 * The whole service. On shutdown, it finishes open requests, delivers the last events to observers, and flushes all
 * telemetry.
 */
export const service = HttpRouter.serve(Layer.merge(bid, prometheus)).pipe(
  Layer.provide([Metrics.layer, partnerHealth, tracking, HttpMiddleware.layerTracerDisabledForUrls(["/metrics"])]),
  Layer.provide([partners, server]),
  Layer.provide(telemetry),
  Layer.provide(live(bidders))
)
