/** The HTTP service: the registration API, the dashboard, and the page that the email's confirmation link opens. */
import { createServer } from "node:http"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { Effect, Layer, Redacted, Schema } from "effect"
import { FetchHttpClient, FindMyWay, HttpRouter, HttpServerResponse } from "effect/http"
import { HttpApi, HttpApiBuilder, HttpApiError, HttpApiMiddleware, HttpApiSecurity } from "effect/http-api"
import { Otlp, OtlpSerialization } from "effect/observability"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { Neighbours } from "./neighbours.ts"
import { Onboarding, onboarding } from "./onboarding.ts"

/** Requires the staff password for reading and managing runs. Registering needs no password. */
class Staff extends HttpApiMiddleware.Service<Staff>()("onboarding/Staff", {
  error: HttpApiError.Unauthorized,
  security: { login: HttpApiSecurity.basic }
}) {}

const staff = (password: string) =>
  Layer.succeed(Staff, {
    login: (response, { credential, endpoint }) =>
      endpoint.identifier === "start" || Redacted.value(credential.password) === password
        ? response
        : Effect.fail(new HttpApiError.Unauthorized())
  })

/** The dashboard, behind the same password. A middleware checks it, because only a 401 makes a browser ask for it. */
const dashboard = (password: string) =>
  Page.layer({ path: "/runs", workflows: [onboarding], authorize: () => true }).pipe(
    Layer.provide(
      HttpRouter.middleware((response) =>
        Effect.flatMap(HttpApiBuilder.securityDecode(HttpApiSecurity.basic), (credential) =>
          Redacted.value(credential.password) === password
            ? response
            : Effect.succeed(HttpServerResponse.empty({ status: 401, headers: { "www-authenticate": "Basic" } }))
        )
      ).layer
    )
  )

class Registrations extends Http.group(Onboarding, { path: "/registrations", endpoints: ["start", "get"] }).middleware(
  Staff
) {}
class Api extends HttpApi.make("Onboarding").add(Registrations) {}

const api = HttpApiBuilder.layer(Api, { openapiPath: "/openapi.json" }).pipe(Layer.provide(Http.layer(Api, Onboarding)))

/**
 * The link only shows a button, which confirms with a POST. Mail clients may open links automatically, so a GET must
 * not confirm.
 */
const confirmationPage = HttpRouter.add(
  "GET",
  "/confirm/:id/:token",
  HttpServerResponse.html("<title>Welcome</title><form method=post><button>Yes, it was me</button></form>")
)

const Link = Schema.Struct({ id: Schema.String, token: Schema.String })

const confirmation = HttpRouter.add(
  "POST",
  "/confirm/:id/:token",
  Effect.gen(function* () {
    const { id, token } = yield* HttpRouter.schemaPathParams(Link)
    const reply = yield* Onboarding.signal(id, "Confirm", { token })
    return reply === "welcome"
      ? answer(200, "Thank you! Your accounts are being opened.")
      : answer(403, "This is not the link that we have sent.")
  }).pipe(
    Effect.catchTags({
      NotWaiting: () => Effect.succeed(answer(409, "This cannot be confirmed now.")),
      RunNotFound: () => Effect.succeed(answer(404, "Nobody is expected here."))
    })
  )
)

const answer = (status: number, text: string) => HttpServerResponse.text(`${text}\n`, { status })

/** Exports telemetry over OTLP, configured by the standard `OTEL_*` environment variables. */
const telemetry = Otlp.layerFromConfig({ resource: { serviceName: "onboarding" } }).pipe(
  Layer.provide(OtlpSerialization.layerJson)
)

export interface Options {
  /** The SQLite file that stores the registrations. */
  readonly filename: string
  readonly port: number
  /** The base URL of the mail, billing and forum systems. */
  readonly neighbours: string
  readonly password: string
}

/** Serves the registrations. You can stop or kill the process at any time: the next one continues the runs in the file. */
export const service = ({ filename, neighbours, password, port }: Options) =>
  HttpRouter.serve(Layer.mergeAll(api, dashboard(password), confirmationPage, confirmation), {
    routerConfig: FindMyWay.strictConfig,
    disableLogger: true,
    disableListenLog: true
  }).pipe(
    Layer.provide(NodeHttpServer.layer(createServer, { host: "127.0.0.1", port })),
    Layer.provide([Durable.layer(onboarding), staff(password)]),
    Layer.provide([SqliteJournal.layer({ filename }), Neighbours.layer(neighbours)]),
    Layer.provide(telemetry),
    Layer.provide(FetchHttpClient.layer)
  )
