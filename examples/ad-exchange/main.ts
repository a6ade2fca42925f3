/**
 * The command line of a small ad exchange. It processes the bid requests in the given files, or by default the samples
 * from the OpenRTB 2.5 specification.
 */
import { relative } from "node:path"
import { fileURLToPath } from "node:url"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, FileSystem, Layer, Option } from "effect"
import { Argument, CliConfig, Command, Flag, GlobalFlag } from "effect/cli"
import { bidders } from "./bidders.ts"
import { live, program } from "./program.ts"

const samples = Effect.gen(function* () {
  const directory = fileURLToPath(new URL("openrtb/", import.meta.url))
  const { readDirectory } = yield* FileSystem.FileSystem
  return (yield* readDirectory(directory)).toSorted().map((file) => relative(".", directory + file))
})

const command = Command.make(
  "ad-exchange",
  {
    files: Argument.String("file").pipe(Argument.withDescription("A bid request as JSON"), Argument.variadic()),
    pictures: Flag.String("pictures").pipe(
      Flag.withDescription("A folder for two pictures of every run"),
      Flag.optional
    )
  },
  Effect.fnUntraced(
    function* ({ files, pictures }) {
      const rows = yield* program(files.length > 0 ? files : yield* samples, {
        pictures: Option.getOrUndefined(pictures)
      })
      if (rows.some(({ outcome }) => outcome === "malformed")) process.exitCode = 1
    },
    Effect.provide(live(bidders)),
    Effect.catchTag("NoPictures", ({ message }) => {
      process.exitCode = 1
      return Console.error(message)
    })
  )
).pipe(
  Command.withDescription(
    "Sells impressions to bidders on the loopback interface, and says how it went; the samples of OpenRTB without files"
  )
)

// Exit quietly if the output is piped to a command that stops reading early, such as `head`.
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", ({ code }: NodeJS.ErrnoException) => process.exit(code === "EPIPE" ? 0 : 1))
}

const config = CliConfig.layer({ builtIns: [GlobalFlag.Help] })

NodeRuntime.runMain(
  Command.run(command, { version: "1" }).pipe(Effect.provide(Layer.merge(NodeServices.layer, config)))
)
