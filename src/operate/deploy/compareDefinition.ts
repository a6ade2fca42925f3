/**
 * Checks a workflow against a published definition. It finds the runs of that definition that the present code could not continue. It
 * generates the parts of such runs from the published schemas, and reads them as a Layer reads stored ones.
 */
import { Arbitrary, Effect, Option, Result, Schema, type SchemaAST } from "effect"
import { errorLine, isError, messageOf } from "../../core/base/errorLine.ts"
import { findUndo } from "../../core/engine/compensations.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Policy, Spec } from "../../core/graph/Spec.ts"
import { schemaOf } from "../../core/graph/Store.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { type Codecs, codecsOf, type TextCodec, textCodec } from "../../durable/encoding/codecs.ts"
import type { Step, Visit } from "../../durable/journal/Journal.ts"
import { checkValue } from "../../durable/versions/completedParts.ts"
import type { AnyMigration } from "../../durable/versions/Migration.ts"
import { Migrations } from "../../durable/versions/Migrations.ts"
import { doubtsOf } from "./compareSchemas.ts"
import type { Published } from "./publishedDefinitions.ts"

/** Workflow in the form that its Layer uses. */
export interface Deployed {
  readonly graph: Graph
  readonly migrations: ReadonlyArray<AnyMigration>
  /** Handlers as data, by state; `undefined` for a definition alone. */
  readonly specs: ReadonlyMap<string, Spec> | undefined
  /** Policies that all handlers share. */
  readonly shared?: ReadonlyArray<Policy> | undefined
}

/** Part of a run that the present code cannot read. */
export interface Problem {
  readonly kind: "input" | "state" | "signal" | "cell" | "step" | "branch"
  /** Name of the state, the signal or the store key. */
  readonly name: string
  /** Target of a step, or name of a branch. */
  readonly part?: string
  readonly problem: string
  /** Stored value that shows the problem, as JSON. */
  readonly example: string
}

/** Result of a comparison. */
export interface Compared {
  readonly problems: ReadonlyArray<Problem>
  /** Number of parts that fit, by the structure of their schemas. */
  readonly known: number
  /** Number of parts that were tested with generated values. */
  readonly tried: number
  /** Number of parts for which no value can be generated. */
  readonly unknown: number
}

/** Compares a published definition with the code that will continue its runs. */
export const compareWith = (published: Published, deployed: Deployed): Compared => {
  const verdicts = partsOf(published, deployed).map(judge)
  const number = (verdict: string) => verdicts.filter((one) => one === verdict).length
  const problems = verdicts.filter((verdict) => typeof verdict !== "string")
  return { problems, known: number("known"), tried: number("tried") + problems.length, unknown: number("unknown") }
}

/** Part of a run, and the function with which the present code reads it. */
interface StoredPiece extends Omit<Problem, "problem" | "example"> {
  readonly before: PayloadSchema
  /** Schema that reads the part; absent if a conversion may come first. */
  readonly now?: PayloadSchema | undefined
  /** Reads a stored text. Throws if the text does not fit. */
  readonly read: (text: string) => void
}

const judge = ({ before, now, read, ...part }: StoredPiece): Problem | "known" | "tried" | "unknown" => {
  const doubts = now === undefined ? undefined : doubtsOf(astOf(before), astOf(now))
  if (doubts?.length === 0) return "known"
  const texts = [...(doubts ?? []).map(({ narrowed }) => narrowed), astOf(before)].flatMap(textsOf(textCodec(before)))
  if (texts.length === 0) return "unknown"
  const failures = texts.flatMap((example) => {
    const failure = Result.getFailure(Result.try(() => read(example)))
    return Option.isSome(failure) ? [{ example, problem: lineOf(failure.value) }] : []
  })
  const [shortest] = failures.toSorted((one, other) => one.example.length - other.example.length)
  return shortest === undefined ? "tried" : { ...part, ...shortest }
}

/** Options that generate the same values each time. */
const sample = { count: 60, seed: 1 }

/** Returns the stored texts for generated values of a schema; none if no value can be generated. */
const textsOf =
  (codec: TextCodec) =>
  (ast: SchemaAST.AST): ReadonlyArray<string> => {
    const schema = Schema.make<Schema.Schema<unknown>>(ast)
    const values = Result.try(() => Effect.runSync(Arbitrary.sampleEffect(Arbitrary.schema(schema), sample)))
    return Result.getOrElse(values, () => []).flatMap((value) =>
      // Not every value of a narrower schema is valid for the whole schema.
      Option.toArray(Result.getSuccess(Result.try(() => codec.encode(value))))
    )
  }

/** Returns an error as one line, without the name of the unreadable part. The report already contains this name. */
const lineOf = (error: unknown): string => {
  const reason = isError(error) && error.cause !== undefined ? error.cause : error
  return (messageOf(reason) ?? errorLine(reason)).replace(/\s*\n\s*/g, " ")
}

// Definitions with payloads that have no schema are not published.
const astOf = (payload: PayloadSchema): SchemaAST.AST => (payload as Schema.Top).ast

const partsOf = ({ graph, kept, undone }: Published, deployed: Deployed): ReadonlyArray<StoredPiece> => {
  const now = deployed.graph
  const { version } = graph
  const codecs = codecsOf(now)
  const migrations = migrationsFrom(graph, deployed, codecs)
  const payloadOf = ({ places }: Graph, name: string) => places.find((place) => place.name === name)?.payload
  /** Returns a schema for a comparison by structure, if both versions are equal. Otherwise a migration may read values that do not fit. */
  const direct = (schema: PayloadSchema | undefined) => (version === now.version ? schema : undefined)
  const visitOf = (place: string, payload: string): Visit => ({ seq: 0, place, payload, at: 0, version })
  const partOf = (part: Omit<Step, "seq" | "n" | "undo">): Step => ({ seq: 0, n: 0, undo: true, ...part })
  const inputSchema = payloadOf(graph, graph.start)!
  const readInput = (input: string) =>
    codecs.payload(now.start).decode(migrations.rest({ version, cells: {}, input }).input)
  const input = textsOf(textCodec(inputSchema))(astOf(inputSchema)).find((text) =>
    Result.isSuccess(Result.try(() => readInput(text)))
  )
  return [
    {
      kind: "input",
      name: graph.start,
      before: inputSchema,
      now: direct(payloadOf(now, now.start)),
      read: readInput
    },
    ...graph.places
      .filter(({ kind }) => kind === "state")
      .map(
        ({ name, payload: before }): StoredPiece => ({
          kind: "state",
          name,
          before,
          now: direct(payloadOf(now, name)),
          read: (text) => {
            const { payload, place } = migrations.visit(visitOf(name, text))
            if (payloadOf(now, place) === undefined) throw new Error("the state no longer exists")
            codecs.payload(place).decode(payload)
          }
        })
      ),
    // Runs do not use signals and store keys that the present code has removed.
    ...graph.signals.flatMap(({ name, payload: before }): ReadonlyArray<StoredPiece> => {
      const signal = now.signals.find((signal) => signal.name === name)
      const read = (payload: string) => {
        const message = migrations.message({ n: 0, run: 0, kind: "signal", name, payload, at: 0 })
        codecs.signal(name).decode(message!.payload)
      }
      return signal === undefined ? [] : [{ kind: "signal", name, before, now: direct(signal.payload), read }]
    }),
    ...Object.entries(graph.cells).flatMap(([name, cell]): ReadonlyArray<StoredPiece> => {
      // Without a readable input, a run cannot continue, so its store does not matter.
      if (now.cells[name] === undefined || input === undefined) return []
      const read = (text: string) =>
        codecs.cell(name).decode(migrations.rest({ version, cells: { [name]: text }, input }).cells[name]!)
      return [{ kind: "cell", name, before: schemaOf(cell), now: direct(schemaOf(now.cells[name])), read }]
    }),
    ...Object.entries(undone).flatMap(([state, targets]) =>
      targets.map(
        (target): StoredPiece => ({
          kind: "step",
          name: state,
          part: target,
          before: payloadOf(graph, target)!,
          read: (value) => {
            const step = migrations.part(partOf({ state, kind: "target", name: target, value }), visitOf(state, "null"))
            if ("produced" in step) return
            const spec = deployed.specs?.get(step.state)
            const hasUndo = spec !== undefined && findUndo(step.state, spec, "target", step.name) !== undefined
            if (deployed.specs !== undefined && !hasUndo)
              throw new Error(
                "the code has no compensation for it any more: restore it, or add `undo` to the migration"
              )
            codecs.payload(step.name).decode(step.value)
          }
        })
      )
    ),
    ...Object.entries(kept).flatMap(([state, branches]) =>
      Object.entries(branches).map(
        ([name, before]): StoredPiece => ({
          kind: "branch",
          name: state,
          ...(name === "" ? {} : { part: name }),
          before,
          read: (text) => {
            // The journal stores the value of an item together with its index.
            const part =
              name === ""
                ? partOf({ state, kind: "item", name, value: JSON.stringify({ index: 0, value: text }) })
                : partOf({ state, kind: "branch", name, value: text })
            checkValue(part, now.places.find((place) => place.name === state)?.work)
          }
        })
      )
    )
  ]
}

/**
 * Returns the migrations of a workflow. If none leads from the published definition, an empty one is added. It fails at the parts that the
 * missing migration must convert.
 */
const migrationsFrom = (from: Graph, { graph, migrations }: Deployed, codecs: Codecs): Migrations => {
  const leads =
    from.version === graph.version || migrations.some((migration) => migration.from.version === from.version)
  // Only authors of migrations need their types, so the cast is safe.
  const empty = { from, to: graph, cases: {} } as AnyMigration
  return new Migrations(graph, leads ? migrations : [...migrations, empty], codecs)
}
