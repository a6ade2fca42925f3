/** The command `sluice`, without the process that runs it. */
import { createRequire } from "node:module"
import { Console, Effect, Layer, Runtime } from "effect"
import { CliConfig, CliOutput, Command, GlobalFlag } from "effect/cli"
import { check } from "./check.ts"
import { diagram } from "./diagram.ts"
import { publish } from "./publish.ts"
import { runs } from "./runs.ts"

const { version }: { readonly version: string } = createRequire(import.meta.url)("sluice/package.json")

const command = Command.make("sluice").pipe(
  Command.withDescription("Draws and checks the workflows of a module, and manages their durable runs"),
  Command.withSubcommands([diagram, check, publish, runs])
)

/** Writes errors in the arguments to the standard error, with a hint to `--help` instead of the whole help. */
const presenter: CliOutput.Presenter = {
  present: (event) =>
    event._tag === "InvalidInvocation"
      ? Effect.flatMap(CliOutput.Formatter, ({ formatErrors }) =>
          Console.error(`${formatErrors(event.errors)}\n\nSee: ${event.commandPath.join(" ")} --help`)
        )
      : CliOutput.defaultPresenter.present(event)
}

const settings = Layer.merge(
  CliConfig.layer({ builtIns: [GlobalFlag.Help, GlobalFlag.Version, GlobalFlag.Completions] }),
  CliOutput.layerPresenter(presenter)
)

/** Exit code for wrong arguments, as in shells. */
const usage = 2

/**
 * Runs the command with arguments. If something is wrong, the command first prints a message, and then fails. The exit code is 2 for wrong
 * arguments, and 1 for every other error.
 */
export const sluice = (args: ReadonlyArray<string>) =>
  Command.runWith(command, { version })(args).pipe(
    Effect.mapError((error) =>
      error._tag === "ShowHelp" && error.errors.length > 0
        ? Object.assign(error, { [Runtime.errorExitCode]: usage })
        : error
    ),
    Effect.provide(settings)
  )
