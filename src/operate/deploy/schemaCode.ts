/**
 * Turns schemas back into source code, such as `Schema.Struct({ id: Schema.String })`, for the file that
 * `sluice publish` writes.
 */

import { Array, Predicate, Record, Schema, type SchemaAST, SchemaRepresentation } from "effect"
import { withChanges } from "../../core/base/withChanges.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { astOf } from "./astOf.ts"
import { currentFormat, type PublishedFormat } from "./PublishedFormat.ts"
import { makeStoredForm } from "./storedForm.ts"

/**
 * `write` returns the expression for one schema. The expressions may refer to `constants`, which must be emitted first.
 */
export interface SchemaCode {
  readonly write: (schema: PayloadSchema, format: PublishedFormat) => string
  readonly constants: ReadonlyArray<string>
  /**
   * Whether the generated code accepts more values than the real schemas do, because it cannot include the
   * application's custom checks or types.
   */
  readonly isApproximate: boolean
}

const codecId = "sluice/codec/"

/**
 * Replaces each built-in Effect codec, such as `DateFromString`, with a placeholder that carries the codec's name, so
 * that the generated code can refer to the codec by name.
 */
const withNamedCodecs = makeStoredForm((ast, codec) => {
  const name = Schema.makeFilter(() => true, { representation: { id: codecId + codec.name, payload: null } })
  const added = (ast.checks ?? []).filter((check) => !codec.ast.checks?.includes(check))
  return withChanges<SchemaAST.AST>(Schema.String.ast, {
    checks: [name, ...added],
    context: ast.encoding?.at(-1)?.to.context
  })
})

/**
 * Returns the code for a single schema, and whether it is only an approximation because the schema uses custom
 * functions.
 */
export const describeSchema = (
  schema: PayloadSchema,
  format: PublishedFormat
): { text: string; isApproximate: boolean } => {
  const { constants, isApproximate, write } = writeSchemas([{ schema, format }], false)
  return { text: [...constants, write(schema, format)].join("\n"), isApproximate }
}

/** Whether all that is known of a schema is that it rejects some JSON, as when its library provides no JSON Schema. */
export const isUndescribed = (schema: PayloadSchema): boolean =>
  writeSchemas([{ schema, format: currentFormat }], false).write(schema, currentFormat) === "Schema.Json.check(own)"

export const writeSchemas = (
  schemas: ReadonlyArray<{ readonly schema: PayloadSchema; readonly format: PublishedFormat }>,
  isTyped: boolean
): SchemaCode => {
  const toWritableAst = (schema: PayloadSchema, format: PublishedFormat) =>
    format.isExact ? withNamedCodecs(astOf(schema)) : astOf(schema)
  const asts = [...new Set(schemas.map(({ format, schema }) => toWritableAst(schema, format)))]
  if (!Array.isReadonlyArrayNonEmpty(asts)) return { write: () => "", constants: [], isApproximate: false }
  // Only recursive schemas get a named constant. All others are inlined, so that each state or exit takes one line in
  // the file.
  const { references, representations } = SchemaRepresentation.toRepresentations(asts, {
    referencePolicy: () => undefined
  })
  const writer = new SchemaWriter(
    isTyped,
    schemas.some(({ format }) => format.isExact)
  )
  const written = new Map(asts.map((ast, n) => [ast, writer.write(representations[n]!)]))
  const constants = Object.entries(references).map(
    ([name, representation]) =>
      `const ${toConstantName(name)}${writer.typeAnnotation} = ${writer.write(representation)}`
  )
  return {
    write: (schema, format) => written.get(toWritableAst(schema, format))!,
    constants: [...(writer.hasCustomCheck ? [customCheckPlaceholder] : []), ...constants],
    isApproximate: writer.hasCustomCheck || writer.isWidened
  }
}

/**
 * Turns a schema's identifier into a valid constant name that cannot collide with the file's imports, globals or class
 * names.
 */
const toConstantName = (identifier: string): string => {
  const name = identifier.replace(/[^\p{L}\p{N}_]/gu, (letter) => `$${letter.codePointAt(0)}_`)
  const isFree = /^\p{Lu}.*\D$/u.test(name) && !["Schema", "Workflow", "RegExp", "Date", "BigInt"].includes(name)
  return isFree || /^_.*_$/.test(name) ? name : `_${name}_`
}

const customCheckPlaceholder =
  "// A check that is a function of the program: only the program can ask it.\nconst own = Schema.makeFilter(() => true, { standIn: true })"

/** Removes the placeholders for custom checks from generated code. */
export const withoutPlaceholders = (code: string): string =>
  code.replace(`${customCheckPlaceholder}\n\n`, "").replace(/\.check\(own\)|, own(?=\))/g, "")

type Node = SchemaRepresentation.Representation

class SchemaWriter {
  /** The type annotation for each constant that holds a recursive schema, or `""` in a JavaScript file. */
  readonly typeAnnotation: string
  hasCustomCheck = false
  isWidened = false

  /**
   * Whether to include details that the oldest format of published files omitted, such as `oneOf` unions and limits on
   * dates.
   */
  private readonly isExact: boolean

  constructor(isTyped: boolean, isExact: boolean) {
    this.isExact = isExact
    this.typeAnnotation = isTyped ? ": Schema.Codec<unknown>" : ""
  }

  write(node: Node): string {
    if (node._tag === "Reference") return `Schema.suspend(()${this.typeAnnotation} => ${toConstantName(node.$ref)})`
    if (node._tag === "Suspend") return this.write(node.thunk)
    const id = node.checks[0]?.representation?.id
    const codec = id?.startsWith(codecId) ? id.slice(codecId.length) : undefined
    const checks = node.checks.slice(codec === undefined ? 0 : 1).flatMap((check) => this.writeCheck(check))
    if (codec !== undefined) return withChecks(`Schema.${codec}`, checks)
    const [first, ...rest] = checks
    if (node._tag === "Number" && first === "Schema.isInt()") return withChecks("Schema.Int", rest)
    if (node._tag === "Number" && first === "Schema.isFinite()") return withChecks("Schema.Finite", rest)
    return withChecks(this.writeWithoutChecks(node), checks)
  }

  private writeWithoutChecks(
    node: Exclude<Node, SchemaRepresentation.Reference | SchemaRepresentation.Suspend>
  ): string {
    const list = (nodes: ReadonlyArray<Node>) => `[${nodes.map((child) => this.write(child)).join(", ")}]`
    switch (node._tag) {
      case "Literal":
        return `Schema.Literal(${writeLiteral(node.literal)})`
      case "Enum":
        return `Schema.Literals([${node.enums.map(([, value]) => writeLiteral(value)).join(", ")}])`
      case "TemplateLiteral":
        return `Schema.TemplateLiteral(${list(node.parts)})`
      case "Union": {
        if (this.isExact && node.options?.mode === "oneOf")
          return `Schema.Union(${list(node.types)}, { mode: "oneOf" })`
        const literals = node.types.flatMap((type) => (type._tag === "Literal" ? writeLiteral(type.literal) : []))
        if (literals.length === node.types.length) return `Schema.Literals([${literals.join(", ")}])`
        return `Schema.Union(${list(node.types)})`
      }
      case "Arrays": {
        const { elements, rest } = node
        if (elements.length === 0 && rest.length === 1) return `Schema.Array(${this.write(rest[0]!)})`
        const items = elements.map(({ isOptional, type }) => this.writeOptional(type, isOptional)).join(", ")
        return rest.length === 0
          ? `Schema.Tuple([${items}])`
          : `Schema.TupleWithRest(Schema.Tuple([${items}]), ${list(rest)})`
      }
      case "Objects": {
        const { indexSignatures, propertySignatures } = node
        const records = indexSignatures.map(
          ({ parameter, type }) => `Schema.Record(${this.write(parameter)}, ${this.write(type)})`
        )
        if (propertySignatures.length === 0 && records.length === 1) return records[0]!
        const fields = Object.fromEntries(
          propertySignatures.map(({ isOptional, name, type }) => [String(name), this.writeOptional(type, isOptional)])
        )
        const struct = `Schema.Struct(${writeObject(fields)})`
        return records.length === 0 ? struct : `Schema.StructWithRest(${struct}, [${records.join(", ")}])`
      }
      case "Declaration":
        return this.writeDeclaration(node)
      case "UniqueSymbol":
        return this.markAsWidened("Schema.Symbol")
      default:
        return `Schema.${node._tag}`
    }
  }

  /**
   * Writes the code for an opaque type such as `Schema.Option(…)`. If its name and type parameters are not enough to
   * rebuild it, writes `Schema.Unknown`.
   */
  private writeDeclaration({ representation, typeParameters }: SchemaRepresentation.Declaration): string {
    const { id = "", payload = null } = representation ?? {}
    const parts = () => typeParameters.map((type) => this.write(type))
    const options = payload === null ? [] : [JSON.stringify(payload)]
    if (id === "effect/schema/Error") return `Schema.ErrorInstance(${options.join()})`
    if (id === "effect/schema/Graph") return `Schema.Graph(${[...options, ...parts()].join(", ")})`
    const name = id.split("/").at(-1)!
    if (Schema.isSchema(Reflect.get(Schema, name))) return `Schema.${name}`
    return name in Schema && typeParameters.length > 0
      ? `Schema.${name}(${parts().join(", ")})`
      : this.markAsWidened("Schema.Unknown")
  }

  private markAsWidened(code: string): string {
    this.isWidened = true
    return code
  }

  private writeOptional(type: Node, isOptional: boolean): string {
    return isOptional ? `Schema.optionalKey(${this.write(type)})` : this.write(type)
  }

  /**
   * Writes the code for a refinement. A custom refinement cannot be turned back into code, so it is written as a
   * placeholder named `own`.
   */
  private writeCheck(check: SchemaRepresentation.Check): string | ReadonlyArray<string> {
    const name = check.representation?.id.split("/").at(-1) ?? ""
    const { payload, schemas = [] } = check.representation ?? {}
    if (schemas.length > 0 && name in Schema)
      return `Schema.${name}(${schemas.map((child) => this.write(child)).join(", ")})`
    const args = writeArguments(name, payload) ?? (this.isExact ? writeBoundArguments(name, payload) : undefined)
    if (args !== undefined && name in Schema) return `Schema.${name}(${args})`
    if (check._tag === "FilterGroup") return check.checks.flatMap((child) => this.writeCheck(child))
    this.hasCustomCheck = true
    return "own"
  }
}

const withChecks = (code: string, checks: ReadonlyArray<string>): string =>
  checks.length === 0 ? code : `${code}.check(${checks.join(", ")})`

/**
 * Writes the arguments of a built-in check, or returns `undefined` if they cannot be reconstructed from its
 * description.
 */
const writeArguments = (name: string, payload: unknown): string | undefined => {
  if (payload === null) return ""
  if (!Predicate.isObject(payload)) return undefined
  const values = Object.values(payload).filter((value) => value !== null)
  if (name === "isPattern") return `new RegExp(${values.map((value) => JSON.stringify(value)).join(", ")})`
  const isPlain = values.every(
    (value) => Predicate.isNumber(value) || Predicate.isString(value) || Predicate.isBoolean(value)
  )
  if (!isPlain || /Date$|BigInt$/.test(name)) return undefined
  return name === "isBetween" ? JSON.stringify(payload) : values.map((value) => JSON.stringify(value)).join(", ")
}

const writeBoundArguments = (name: string, payload: unknown): string | undefined => {
  if (!Predicate.isObject(payload) || !/Date$|BigInt$/.test(name)) return undefined
  const make = name.endsWith("Date") ? "new Date" : "BigInt"
  const limits = Record.map(payload, (value) =>
    Predicate.isBoolean(value) ? String(value) : `${make}(${JSON.stringify(value)})`
  )
  return name.startsWith("isBetween") ? writeObject(limits) : Object.values(limits).join(", ")
}

const writeLiteral = (value: string | number | boolean | bigint): string =>
  typeof value === "bigint" ? `${value}n` : JSON.stringify(value)

/**
 * Writes a property key, quoted if necessary. `__proto__` needs brackets, because it would otherwise set the prototype.
 */
export const writeKey = (name: string): string => {
  if (name === "__proto__") return '["__proto__"]'
  return /^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name)
}

/** Writes an object literal. The values in `properties` must already be source code. */
export const writeObject = (properties: Readonly<Record<string, string>>): string =>
  `{ ${Object.entries(properties)
    .map(([name, code]) => `${writeKey(name)}: ${code}`)
    .join(", ")} }`
