/**
 * Starts the onboarding service and the simulated systems that it calls, and prints how to use it. Run it as
 * `node main.ts FILE`, where the file stores the registrations. `PORT` sets the port (default: 3000), and `DAY` the
 * length of a day in seconds (default: 86400).
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Config, Console, Effect, Layer } from "effect"
import { service } from "./service.ts"
import * as Town from "./town.ts"

const [filename = "onboarding.db"] = process.argv.slice(2)
const password = "open-sesame"

const help = (url: string) => `
Register a person:
  curl ${url}/registrations -H 'content-type: application/json' \\
    -d '{"id": "ada", "input": {"name": "Ada", "email": "ada@example.com"}}'

This program prints the mail here. Open its link, or try a wrong one:
  curl -X POST ${url}/confirm/ada/guessed

See the status of the registration, with the password "${password}":
  ${url}/runs
  curl -u :${password} ${url}/registrations/ada

Kill this program at any moment, and start it again: the registration continues.
`

const program = Effect.gen(function* () {
  const port = yield* Config.Port("PORT").pipe(Config.withDefault(3000))
  const url = `http://localhost:${port}`
  const neighbours = yield* Town.open(url)
  yield* Layer.build(service({ filename, neighbours, password, port }))
  yield* Console.log(help(url))
  return yield* Effect.never
})

NodeRuntime.runMain(Effect.scoped(program))
