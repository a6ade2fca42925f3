/** Simulates the mail, billing and forum systems with a local HTTP server, and prints what they do. */
import { createServer } from "node:http"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { Console, Effect, Schema } from "effect"
import { HttpRouter, HttpServer, HttpServerRequest, HttpServerResponse } from "effect/http"

const Key = Schema.Struct({ key: Schema.String })
const Mail = Schema.Struct({ to: Schema.String, text: Schema.String, link: Schema.String })
const Account = Schema.Struct({ name: Schema.String })

/** Starts the server until the scope closes, and returns its URL. `service` is the base URL for the links in emails. */
export const open = Effect.fnUntraced(function* (service: string) {
  const mails = HttpRouter.route(
    "PUT",
    "/mails/:key",
    Effect.gen(function* () {
      const { link, text, to } = yield* HttpServerRequest.schemaBodyJson(Mail)
      yield* Console.log(`  mail to ${to}: ${text} ${service}${link}`)
      return HttpServerResponse.empty()
    })
  )

  const system = (name: string, unwanted?: string) => {
    const accounts = new Map<string, string>()
    const put = Effect.gen(function* () {
      const { key } = yield* HttpRouter.schemaPathParams(Key)
      const account = yield* HttpServerRequest.schemaBodyJson(Account)
      if (account.name === unwanted) return HttpServerResponse.text(`the ${name} wants no ${unwanted}`, { status: 409 })
      if (!accounts.has(key)) yield* Console.log(`  ${name}: ${account.name} has an account`)
      accounts.set(key, account.name)
      return HttpServerResponse.empty()
    })
    const remove = Effect.gen(function* () {
      const { key } = yield* HttpRouter.schemaPathParams(Key)
      if (accounts.has(key)) yield* Console.log(`  ${name}: the account of ${accounts.get(key)} is closed`)
      accounts.delete(key)
      return HttpServerResponse.empty()
    })
    return [HttpRouter.route("PUT", `/${name}/:key`, put), HttpRouter.route("DELETE", `/${name}/:key`, remove)]
  }

  const server = yield* NodeHttpServer.make(createServer, { host: "127.0.0.1", port: 0 })
  const routes = HttpRouter.addAll([mails, ...system("billing"), ...system("forum", "Mallory")])
  yield* server.serve(yield* HttpRouter.toHttpEffect(routes))
  return HttpServer.formatAddress(server.address)
})
