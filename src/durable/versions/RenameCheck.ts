/**
 * Rejects stored data that would lose a field which `renamedFields.ts` has found. Its callers treat such data like any
 * other that does not match its schema, so a run is blocked, and continues after a revert.
 */
import { Array, Cause, Effect, Iterable, Option, Predicate, Record, Schema, SchemaAST } from "effect"
import { someReachable } from "../../core/base/graphSearch.ts"
import { tryOr } from "../../core/base/tryOr.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { childSchemas } from "../../core/graph/schemaTraversal.ts"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import { findUndeclaredKeys, shapeOf } from "../../core/graph/standardSchema/shape.ts"
import { codecsOf, type ValueCodec } from "../encoding/codecs.ts"
import { readSeparateStore } from "../encoding/migratedRun.ts"
import type { Journal, LoadedRun, Visit } from "../journal/Journal.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { type Fingerprint, fingerprint, readFingerprint } from "./fingerprint.ts"
import type { AnyMigration } from "./Migration.ts"
import { findRenamedFields, type RenamedFields, schemaIds } from "./renamedFields.ts"
import { storageProblems } from "./storageProblems.ts"

export class RenamedFieldError extends Error {
  constructor(lost: string, remedy = "Restore that name, or raise the version and add a migration") {
    super(`The code would lose ${lost}, which seems to have been renamed. ${remedy}`)
  }
}

/** The remedy for an outcome, a reply or a failure. */
export const restoreName = "No migration converts this value, so declare that name again"

/** The definition that decodes the data of one version. For an older version, that is its migration's `from`. */
interface RenamedVersion {
  readonly graph: Graph
  readonly renamed: RenamedFields
}

export class RenameCheck {
  private readonly version: number
  private readonly olderGraphs: ReadonlyArray<Graph>
  /** Only has the versions with renamed fields, so it is usually empty. */
  private versions: ReadonlyMap<number, RenamedVersion> = new Map()
  isLoaded = false

  constructor({ version }: Graph, migrations: ReadonlyArray<AnyMigration>) {
    this.version = version
    this.olderGraphs = migrations.map(({ from }) => from)
  }

  /**
   * Compares each version's definition with its stored fingerprint, and returns those fingerprints. Until then, all data
   * passes. Only a `graph` that describes its handlers has the schemas of branch results.
   */
  load(journal: Journal, graph: Graph): JournalEffect<ReadonlyArray<Fingerprint>> {
    const definitions = [graph, ...this.olderGraphs]
    const reading = Effect.forEach(definitions, ({ name, version }) => readFingerprint(journal, name, version))
    return Effect.map(reading, (fingerprints) => {
      const versions = new Map<number, RenamedVersion>()
      for (const [graph, stored] of Array.zip(definitions, fingerprints)) {
        // Only a worker's own definition is certain to have all its schemas.
        if (stored === undefined || storageProblems(graph).length > 0) continue
        const renamed = findRenamedFields(stored, fingerprint(graph))
        if (!Record.isEmptyReadonlyRecord(renamed)) versions.set(graph.version, { graph, renamed })
      }
      this.versions = versions
      this.isLoaded = true
      return fingerprints.filter(Predicate.isNotUndefined)
    })
  }

  get hasRenames(): boolean {
    return this.versions.size > 0
  }

  /** Checks the input, payload and store of a run that has not been migrated yet. */
  checkRun(run: LoadedRun): void {
    if (!this.hasRenames) return
    const separate = readSeparateStore(run)
    this.checkPayload(run.visit)
    this.checkInput(separate?.inputVersion ?? run.version, run.input)
    this.checkStore(run.version, run.cells)
    if (separate !== undefined) this.checkStore(separate.version, separate.cells)
  }

  checkInput(version: number, input: string): void {
    const { graph } = this.versions.get(version) ?? {}
    if (graph !== undefined) this.check(version, schemaIds.input, () => codecsOf(graph).payload(graph.start), input)
  }

  checkPayload({ payload, place, version }: Pick<Visit, "payload" | "place" | "version">): void {
    const { graph } = this.versions.get(version) ?? {}
    if (graph !== undefined)
      this.check(version, schemaIds.payload(place), () => codecsOf(graph).payload(place), payload)
  }

  checkStore(version: number, cells: Readonly<Record<string, string | null>>): void {
    const found = this.versions.get(version)
    if (found === undefined) return
    const { graph, renamed } = found
    for (const [key, text] of Object.entries(cells)) {
      if (text === null) continue
      if (Object.hasOwn(graph.cells, key))
        this.check(version, schemaIds.storeValue(key), () => codecsOf(graph).storeEntry(key), text)
      else if (renamed[schemaIds.store]?.includes(key)) throw this.makeError(version, `the value of store key '${key}'`)
    }
  }

  /** Checks data that the current schema decodes, whichever version has stored it, such as a signal or a branch's result. */
  checkUnversioned(schemaId: string, codec: ValueCodec, text: string, remedy?: string): void {
    const path = findDroppedField(this.namesInAnyVersion(schemaId), () => codec, text)
    if (path !== undefined) throw new RenamedFieldError(describeField(path, schemaId), remedy)
  }

  checkOutcome(runId: string, exit: string, codec: ValueCodec, text: string): void {
    const remedy = `Run '${runId}' has ended, so no migration converts it. Declare that name again, or read the result from \`stored\` of \`get\``
    this.checkUnversioned(schemaIds.payload(exit), codec, text, remedy)
  }

  checkReply(signal: string, codec: ValueCodec, text: string): void {
    const remedy = `The run has handled the signal. ${restoreName}`
    this.checkUnversioned(schemaIds.reply(signal), codec, text, remedy)
  }

  /** Checks a failure that is on its way to a `.catch`. */
  checkFailure(graph: Graph, text: string): void {
    const names = this.namesInAnyVersion(schemaIds.failure)
    const path =
      names && tryOr(() => findMissing(names, JSON.parse(text), JSON.parse(copyFailure(graph, text))), undefined)
    // The path begins with the error's position in its `Cause`.
    if (path !== undefined)
      throw new RenamedFieldError(describeField(path.slice(2).join("."), schemaIds.failure), restoreName)
  }

  private namesInAnyVersion(schemaId: string): ReadonlyArray<string> | undefined {
    const names = this.hasRenames ? [...this.versions.values()].flatMap(({ renamed }) => renamed[schemaId] ?? []) : []
    return names.length === 0 ? undefined : names
  }

  private check(version: number, schemaId: string, codec: () => ValueCodec, text: string): void {
    const path = findDroppedField(this.versions.get(version)?.renamed[schemaId], codec, text)
    if (path !== undefined) throw this.makeError(version, describeField(path, schemaId))
  }

  private makeError(version: number, lost: string): Error {
    return version === this.version
      ? new RenamedFieldError(lost)
      : new Error(
          `The migration from version ${version} would lose ${lost}: declare that name in the migration's old definition, and convert the data`
        )
  }
}

const describeField = (path: string, schemaId: string): string => `the field '${path}' of the stored ${schemaId}`

/** Returns nothing for a value that cannot be decoded at all, because its reader reports that better. */
const findDroppedField = (
  names: ReadonlyArray<string> | undefined,
  codec: () => ValueCodec,
  text: string
): string | undefined => {
  if (names === undefined) return undefined
  const compare = () => findMissing(names, JSON.parse(text), JSON.parse(codec().encodeLenient(codec().decode(text))))
  return tryOr(() => compare() ?? findIgnored(names, codec(), JSON.parse(text)), undefined)?.join(".")
}

/** ArkType and Yup pass an undeclared field on, but it is as good as lost, because no handler reads it. */
const findIgnored = (names: ReadonlyArray<string>, { ast }: ValueCodec, stored: unknown) => {
  const source = getSourceSchema(Schema.make(ast))
  if (source === undefined || !/^(arktype|yup)$/.test(source["~standard"].vendor)) return undefined
  const isLost = (path: ReadonlyArray<string | number>) =>
    names.includes(String(path.at(-1))) && path.reduce((parent, key) => Object(parent)[key], stored) !== null
  return Option.getOrUndefined(Iterable.findFirst(findUndeclaredKeys(shapeOf(source), stored), isLost))
}

/**
 * Decodes a stored `Cause` and encodes it again. A declared error that no longer matches its schema is read like an
 * undeclared one, with all its old fields. A `.catch` for its tag would read none of them, so the copy omits them.
 */
const copyFailure = (graph: Graph, text: string): string => {
  const { failure } = graph
  const { decodeWhole, encodeWhole } = codecsOf(graph).cause
  const isOutdated = (error: unknown): boolean => {
    if (!Schema.isSchema(failure) || !Predicate.hasProperty(error, "_tag")) return false
    const hasTag = (ast: SchemaAST.AST) => SchemaAST.isLiteral(ast) && ast.literal === error._tag
    return someReachable(failure.ast, childSchemas, hasTag) && !Schema.is(failure)(error)
  }
  return encodeWhole(Cause.map(decodeWhole(text), (error) => (isOutdated(error) ? {} : error)))
}

/** Returns the path of a field with one of the `names` that `stored` has and `copy` lacks. A `null` holds no data. */
const findMissing = (
  names: ReadonlyArray<string>,
  stored: unknown,
  copy: unknown
): ReadonlyArray<string> | undefined => {
  // `Schema.fromJsonString` stores an object inside a string.
  if (Predicate.isString(stored) && Predicate.isString(copy) && stored !== copy)
    return tryOr(() => findMissing(names, JSON.parse(stored), JSON.parse(copy)), undefined)
  if (!Predicate.isObjectKeyword(stored) || !Predicate.isObjectKeyword(copy)) return undefined
  for (const [key, value] of Object.entries(stored)) {
    if (value !== null && names.includes(key) && !Object.hasOwn(copy, key)) return [key]
    const path = findMissing(names, value, Reflect.get(copy, key))
    if (path !== undefined) return [key, ...path]
  }
  return undefined
}
