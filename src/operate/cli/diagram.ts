/** `sluice diagram FILE` draws a definition or workflow as Mermaid, DOT or SVG, or writes its graph as JSON. */
import { Console, Effect, FileSystem, Option, Path } from "effect"
import { CliError, Command, Flag } from "effect/cli"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import * as Diagram from "../../observe/diagram/index.ts"
import { extractSizeWarnings } from "../../observe/diagram/mermaid.ts"
import { graphToJson } from "./graphJson.ts"
import { moduleArguments } from "./loadModule.ts"
import { chooseExport, loadExports } from "./moduleExports.ts"
import { cliErrors, type UserError, withUserErrors } from "./userErrors.ts"

const formats = ["mermaid", "dot", "svg", "json"] as const

type Format = (typeof formats)[number]

const extensionsByFormat = {
  mermaid: [".mermaid", ".mmd"],
  dot: [".dot", ".gv"],
  svg: [".svg"],
  json: [".json"]
} as const satisfies Record<Format, ReadonlyArray<string>>

const draw = (graph: Graph, format: Format): Effect.Effect<string, Diagram.GraphvizUnavailable | UserError> => {
  switch (format) {
    case "mermaid":
      return Effect.tap(Effect.succeed(Diagram.mermaid({ graph })), (chart) =>
        Effect.forEach(extractSizeWarnings(chart), (note) => Console.error(`Note: ${note}`))
      )
    case "dot":
      return Effect.succeed(Diagram.dot({ graph }))
    case "svg":
      return Diagram.svg({ graph })
    case "json":
      return graphToJson(graph)
  }
}

export const diagram = Command.make(
  "diagram",
  {
    ...moduleArguments,
    name: Flag.String("export").pipe(
      Flag.withDescription("Name of the export to draw, if there are several"),
      Flag.optional
    ),
    format: Flag.Literals("format", formats).pipe(
      Flag.withDescription("Format to write. Default: by the file extension in --out, otherwise mermaid"),
      Flag.optional
    ),
    out: Flag.Path("out").pipe(Flag.withDescription("File to write. Default: `-`, the standard output"), Flag.optional)
  },
  Effect.fnUntraced(function* ({ format, name, out, ...source }) {
    const path = yield* Path.Path
    const file = Option.getOrUndefined(Option.filter(out, (file) => file !== path.resolve("-")))
    const outputFormat =
      Option.getOrUndefined(format) ?? (file === undefined ? "mermaid" : yield* inferFormatFromExtension(path, file))
    const { graph } = yield* chooseExport(yield* loadExports(source), name)
    const output = yield* draw(graph, outputFormat)
    if (file === undefined) return yield* Console.log(output.trimEnd())
    const fs = yield* FileSystem.FileSystem
    yield* Effect.mapError(fs.writeFileString(file, output), (cause) => cliErrors.writeFailed(file, cause))
  }, withUserErrors)
).pipe(
  Command.withDescription("Draws a definition or a workflow of a module, or writes its graph as JSON"),
  Command.withExamples([
    { command: "sluice diagram src/checkout.ts", description: "Print a Mermaid flowchart" },
    { command: "sluice diagram src/orders.ts --export refund --out refund.svg", description: "Draw one of several" }
  ])
)

const inferFormatFromExtension = (path: Path.Path, file: string): Effect.Effect<Format, CliError.ShowHelp> => {
  const extension = path.extname(file).toLowerCase()
  const format = formats.find((format) => extensionsByFormat[format].some((candidate) => candidate === extension))
  if (format !== undefined) return Effect.succeed(format)
  const expected = `a file that ends in ${formats.flatMap((format) => extensionsByFormat[format]).join(", ")}, or --format`
  const error = new CliError.InvalidValue({ option: "out", value: escapeControlChars(file), expected, kind: "flag" })
  return Effect.fail(new CliError.ShowHelp({ commandPath: ["sluice", "diagram"], errors: [error] }))
}
