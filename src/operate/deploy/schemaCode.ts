/** Schemas as code, with an expression for the stored form of each schema. */

import { Array, Predicate, Record, Schema, type SchemaAST, SchemaRepresentation } from "effect"
import { withChanges } from "../../core/base/withChanges.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { astOf } from "./astOf.ts"
import type { PublishedFormat } from "./PublishedFormat.ts"
import { makeStoredForm } from "./storedForm.ts"

/** Code of some schemas, and the constants that must come before it. */
export interface SchemaCode {
  readonly write: (schema: PayloadSchema, format: PublishedFormat) => string
  readonly constants: ReadonlyArray<string>
  /** Whether the code accepts more than the schemas, because it lacks functions or values of the program. */
  readonly hasOwn: boolean
}

const codecId = "sluice/codec/"

/** Replaces each codec of Effect by a text whose first check has the name of the codec. */
const withNamedCodecs = makeStoredForm((ast, codec) => {
  const name = Schema.makeFilter(() => true, { representation: { id: codecId + codec.name, payload: null } })
  const added = (ast.checks ?? []).filter((check) => !codec.ast.checks?.includes(check))
  return withChanges<SchemaAST.AST>(Schema.String.ast, {
    checks: [name, ...added],
    context: ast.encoding?.at(-1)?.to.context
  })
})

/** Returns the code of one schema, and whether it depends on functions of the program. */
export const describeSchema = (schema: PayloadSchema, format: PublishedFormat): { text: string; hasOwn: boolean } => {
  const { constants, hasOwn, write } = writeSchemas([{ schema, format }], false)
  return { text: [...constants, write(schema, format)].join("\n"), hasOwn }
}

/** Writes schemas as code. In JavaScript, it has no types. */
export const writeSchemas = (
  schemas: ReadonlyArray<{ readonly schema: PayloadSchema; readonly format: PublishedFormat }>,
  isTyped: boolean
): SchemaCode => {
  const formOf = (schema: PayloadSchema, format: PublishedFormat) =>
    format.isExact ? withNamedCodecs(astOf(schema)) : astOf(schema)
  const asts = [...new Set(schemas.map(({ format, schema }) => formOf(schema, format)))]
  if (!Array.isReadonlyArrayNonEmpty(asts)) return { write: () => "", constants: [], hasOwn: false }
  // Only a schema that contains itself gets a name. All others are inline, so that each state or exit has one line in the file.
  const { references, representations } = SchemaRepresentation.toRepresentations(asts, {
    referencePolicy: () => undefined
  })
  const code = new Code(
    isTyped,
    schemas.some(({ format }) => format.isExact)
  )
  const written = new Map(asts.map((ast, n) => [ast, code.write(representations[n]!)]))
  const constants = Object.entries(references).map(
    ([name, representation]) => `const ${constantOf(name)}${code.type} = ${code.write(representation)}`
  )
  return {
    write: (schema, format) => written.get(formOf(schema, format))!,
    constants: [...(code.hasOwnCheck ? [ownCheck] : []), ...constants],
    hasOwn: code.hasOwnCheck || code.isWidened
  }
}

/** Returns a name for the constant of a schema that is valid, and that nothing else in the file has. */
const constantOf = (identifier: string): string => {
  const name = identifier.replace(/[^\p{L}\p{N}_]/gu, (letter) => `$${letter.codePointAt(0)}_`)
  const isFree = /^\p{Lu}.*\D$/u.test(name) && !["Schema", "Workflow", "RegExp", "Date", "BigInt"].includes(name)
  return isFree || /^_.*_$/.test(name) ? name : `_${name}_`
}

const ownCheck =
  "// A check that is a function of the program: only the program can ask it.\nconst own = Schema.makeFilter(() => true, { standIn: true })"

type Node = SchemaRepresentation.Representation

class Code {
  /** Type of a schema that contains itself. Migrations do not know the type of its values. */
  readonly type: string
  hasOwnCheck = false
  isWidened = false

  /** Whether it writes what format 1 leaves out. */
  private readonly isExact: boolean

  constructor(isTyped: boolean, isExact: boolean) {
    this.isExact = isExact
    this.type = isTyped ? ": Schema.Codec<unknown>" : ""
  }

  write(node: Node): string {
    if (node._tag === "Reference") return `Schema.suspend(()${this.type} => ${constantOf(node.$ref)})`
    if (node._tag === "Suspend") return this.write(node.thunk)
    const id = node.checks[0]?.representation?.id
    const codec = id?.startsWith(codecId) ? id.slice(codecId.length) : undefined
    const checks = node.checks.slice(codec === undefined ? 0 : 1).flatMap((check) => this.check(check))
    if (codec !== undefined) return withChecks(`Schema.${codec}`, checks)
    const [first, ...rest] = checks
    if (node._tag === "Number" && first === "Schema.isInt()") return withChecks("Schema.Int", rest)
    if (node._tag === "Number" && first === "Schema.isFinite()") return withChecks("Schema.Finite", rest)
    return withChecks(this.bare(node), checks)
  }

  private bare(node: Exclude<Node, SchemaRepresentation.Reference | SchemaRepresentation.Suspend>): string {
    const list = (nodes: ReadonlyArray<Node>) => `[${nodes.map((one) => this.write(one)).join(", ")}]`
    switch (node._tag) {
      case "Literal":
        return `Schema.Literal(${literal(node.literal)})`
      case "Enum":
        return `Schema.Literals([${node.enums.map(([, value]) => literal(value)).join(", ")}])`
      case "TemplateLiteral":
        return `Schema.TemplateLiteral(${list(node.parts)})`
      case "Union": {
        if (this.isExact && node.options?.mode === "oneOf")
          return `Schema.Union(${list(node.types)}, { mode: "oneOf" })`
        const literals = node.types.flatMap((type) => (type._tag === "Literal" ? literal(type.literal) : []))
        if (literals.length === node.types.length) return `Schema.Literals([${literals.join(", ")}])`
        return `Schema.Union(${list(node.types)})`
      }
      case "Arrays": {
        const { elements, rest } = node
        if (elements.length === 0 && rest.length === 1) return `Schema.Array(${this.write(rest[0]!)})`
        const items = elements.map(({ isOptional, type }) => this.optional(type, isOptional)).join(", ")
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
          propertySignatures.map(({ isOptional, name, type }) => [String(name), this.optional(type, isOptional)])
        )
        const struct = `Schema.Struct(${writeObject(fields)})`
        return records.length === 0 ? struct : `Schema.StructWithRest(${struct}, [${records.join(", ")}])`
      }
      case "Declaration":
        return this.declaration(node)
      case "UniqueSymbol":
        return this.widened("Schema.Symbol")
      default:
        return `Schema.${node._tag}`
    }
  }

  /** A declaration that cannot be made from its name and its parts, such as a key for an algorithm, stands for any value. */
  private declaration({ representation, typeParameters }: SchemaRepresentation.Declaration): string {
    const { id = "", payload = null } = representation ?? {}
    const parts = () => typeParameters.map((type) => this.write(type))
    const options = payload === null ? [] : [JSON.stringify(payload)]
    if (id === "effect/schema/Error") return `Schema.ErrorInstance(${options.join()})`
    if (id === "effect/schema/Graph") return `Schema.Graph(${[...options, ...parts()].join(", ")})`
    const name = id.split("/").at(-1)!
    if (Schema.isSchema(Reflect.get(Schema, name))) return `Schema.${name}`
    return name in Schema && typeParameters.length > 0
      ? `Schema.${name}(${parts().join(", ")})`
      : this.widened("Schema.Unknown")
  }

  private widened(code: string): string {
    this.isWidened = true
    return code
  }

  private optional(type: Node, isOptional: boolean): string {
    return isOptional ? `Schema.optionalKey(${this.write(type)})` : this.write(type)
  }

  /** Returns the code of a check. A check without a name is a function of the program. */
  private check(check: SchemaRepresentation.Check): string | ReadonlyArray<string> {
    const name = check.representation?.id.split("/").at(-1) ?? ""
    const { payload, schemas = [] } = check.representation ?? {}
    if (schemas.length > 0 && name in Schema)
      return `Schema.${name}(${schemas.map((one) => this.write(one)).join(", ")})`
    const given = argumentsOf(name, payload) ?? (this.isExact ? limitsOf(name, payload) : undefined)
    if (given !== undefined && name in Schema) return `Schema.${name}(${given})`
    if (check._tag === "FilterGroup") return check.checks.flatMap((one) => this.check(one))
    this.hasOwnCheck = true
    return "own"
  }
}

const withChecks = (code: string, checks: ReadonlyArray<string>): string =>
  checks.length === 0 ? code : `${code}.check(${checks.join(", ")})`

/** Returns the arguments of a check, from its description; `undefined` if the description is not sufficient. */
const argumentsOf = (name: string, payload: unknown): string | undefined => {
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

/** Returns the arguments of a check that limits a date or a bigint. */
const limitsOf = (name: string, payload: unknown): string | undefined => {
  if (!Predicate.isObject(payload) || !/Date$|BigInt$/.test(name)) return undefined
  const make = name.endsWith("Date") ? "new Date" : "BigInt"
  const limits = Record.map(payload, (value) =>
    Predicate.isBoolean(value) ? String(value) : `${make}(${JSON.stringify(value)})`
  )
  return name.startsWith("isBetween") ? writeObject(limits) : Object.values(limits).join(", ")
}

const literal = (value: string | number | boolean | bigint): string =>
  typeof value === "bigint" ? `${value}n` : JSON.stringify(value)

/** Writes the name of a property. */
export const writeKey = (name: string): string => {
  if (name === "__proto__") return '["__proto__"]'
  return /^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name)
}

/** Writes an object, from the code of each property. */
export const writeObject = (properties: Readonly<Record<string, string>>): string =>
  `{ ${Object.entries(properties)
    .map(([name, code]) => `${writeKey(name)}: ${code}`)
    .join(", ")} }`
