/** Schemas as code, with an expression for the stored form of each schema. */
import { Array, Predicate, Schema, SchemaRepresentation } from "effect"
import type { PayloadSchema } from "../../core/types/Place.ts"

/** Code of some schemas, and the constants that must come before it. */
export interface SchemaCode {
  readonly write: (schema: PayloadSchema) => string
  readonly constants: ReadonlyArray<string>
}

/** Writes schemas as code. In JavaScript, it has no types. */
export const writeSchemas = (payloads: ReadonlyArray<PayloadSchema>, isTyped: boolean): SchemaCode => {
  // Published definitions contain only payloads with a schema.
  const schemas = Array.dedupe(payloads) as ReadonlyArray<unknown> as ReadonlyArray<Schema.Top>
  const asts = schemas.map(({ ast }) => ast)
  if (!Array.isReadonlyArrayNonEmpty(asts)) return { write: () => "", constants: [] }
  // Only a schema that contains itself gets a name. All others are inline, so that each state or exit has one line in the file.
  const { references, representations } = SchemaRepresentation.toRepresentations(asts, {
    referencePolicy: () => undefined
  })
  const code = new Code(isTyped)
  const written = new Map<unknown, string>(schemas.map((schema, n) => [schema, code.write(representations[n]!)]))
  const constants = Object.entries(references).map(
    ([name, representation]) => `const ${name}${code.type} = ${code.write(representation)}`
  )
  return {
    write: (schema) => written.get(schema)!,
    constants: [...(code.hasOwnCheck ? [ownCheck] : []), ...constants]
  }
}

const ownCheck =
  "// A check that is a function of the program: only the program can ask it.\nconst own = Schema.makeFilter(() => true)"

type Node = SchemaRepresentation.Representation

class Code {
  /** Type of a schema that contains itself. Migrations do not know the type of its values. */
  readonly type: string
  hasOwnCheck = false

  constructor(isTyped: boolean) {
    this.type = isTyped ? ": Schema.Codec<unknown>" : ""
  }

  write(node: Node): string {
    if (node._tag === "Reference") return `Schema.suspend(()${this.type} => ${node.$ref})`
    if (node._tag === "Suspend") return this.write(node.thunk)
    const checks = node.checks.flatMap((check) => this.check(check))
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
      case "Declaration": {
        const name = node.representation?.id.split("/").at(-1) ?? ""
        if (!(name in Schema)) return "Schema.Unknown"
        return node.typeParameters.length === 0
          ? `Schema.${name}`
          : `Schema.${name}(${node.typeParameters.map((type) => this.write(type)).join(", ")})`
      }
      case "UniqueSymbol":
        return "Schema.Symbol"
      default:
        return `Schema.${node._tag}`
    }
  }

  private optional(type: Node, isOptional: boolean): string {
    return isOptional ? `Schema.optionalKey(${this.write(type)})` : this.write(type)
  }

  /** Returns the code of a check. A check without a name is a function of the program. */
  private check(check: SchemaRepresentation.Check): string | ReadonlyArray<string> {
    const name = check.representation?.id.split("/").at(-1) ?? ""
    const given = argumentsOf(name, check.representation?.payload)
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

const literal = (value: string | number | boolean | bigint): string =>
  typeof value === "bigint" ? `${value}n` : JSON.stringify(value)

/** Writes an object, from the code of each property. */
export const writeObject = (properties: Readonly<Record<string, string>>): string =>
  `{ ${Object.entries(properties)
    .map(([name, code]) => `${/^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name)}: ${code}`)
    .join(", ")} }`
