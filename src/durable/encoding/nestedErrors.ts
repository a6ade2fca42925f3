/** Errors that a declared failure carries without declaring them, such as its `cause: Schema.Defect()`. */
import { Function, Predicate, Schema, type SchemaAST } from "effect"
import { errorFromJson, errorJsonLimits, errorToJson } from "../../core/base/errorJson.ts"
import { isError } from "../../core/base/formatErrorLine.ts"
import { isSensitiveFieldName, redactSecrets } from "../../core/base/secrets.ts"
import { isOrdinaryObject, isPlainObject } from "../../core/graph/jsonDataLoss.ts"

/**
 * Returns a failure whose carried errors have only what is stored of an undeclared error. Without such errors, it returns the failure
 * itself. `found` receives each carried error.
 */
export const withStoredErrors = (
  schema: Schema.Top,
  failure: unknown,
  found: (error: unknown) => void = Function.constVoid
): unknown => {
  const visit = (ast: SchemaAST.AST, value: unknown, isFailure: boolean): unknown => {
    if (value === undefined || value === null) return value
    switch (ast._tag) {
      case "Unknown":
      case "Any":
        // Without an encoding, the schema is also that of ordinary data.
        if (ast.encoding === undefined && !isFailure) return inData(value, [])
        found(value)
        if (!isPlainJson(value) || (ast.encoding !== undefined && !isHarmless(value))) return errorToJson(value)
        // `Schema.Unknown` does not write a property that is `undefined`.
        return isJson(value) ? value : JSON.parse(JSON.stringify(value))
      case "Declaration": {
        if (idOf(ast) === "effect/schema/Error") {
          found(value)
          return errorFromJson(errorToJson(value))
        }
        // A class has its fields as its only parameter.
        const [inner] = ast.typeParameters
        if (inner === undefined) return value
        if (inner._tag === "Objects" && ast.encoding !== undefined) return visit(inner, value, false)
        return idOf(ast) === "effect/schema/Option" ? changed(value, [["value", inner]]) : value
      }
      case "Objects": {
        const named = new Map(ast.propertySignatures.map(({ name, type }) => [name, type]))
        const [index] = ast.indexSignatures
        const others = index === undefined ? [] : Object.keys(value).map((name) => [name, index.type] as const)
        return changed(value, [...new Map([...others, ...named])])
      }
      case "Arrays": {
        if (!Array.isArray(value)) return value
        const entries = value.map((entry, at) => {
          const type = ast.elements[at] ?? ast.rest[0]
          return type === undefined ? entry : visit(type, entry, isFailure)
        })
        return entries.every((entry, at) => entry === value[at]) ? value : entries
      }
      case "Union": {
        const member = ast.types.find((type) => guardOf(type)(value))
        return member === undefined ? value : visit(member, value, isFailure)
      }
      case "Suspend":
        return visit(ast.thunk(), value, isFailure)
      default:
        return value
    }
  }

  /** Returns a copy of lists and objects without a class if they have an error at any depth. */
  const inData = (value: unknown, within: ReadonlyArray<unknown>): unknown => {
    if (isError(value)) {
      found(value)
      return errorToJson(value)
    }
    if (!Predicate.isObjectKeyword(value) || within.includes(value)) return value
    if (!Array.isArray(value) && !isPlainObject(value)) return value
    const before = Object.entries(value)
    const after = before.map(([name, part]) => [name, inData(part, [...within, value])] as const)
    if (after.every(([, part], at) => Object.is(part, before[at]![1]))) return value
    return Object.assign(Array.isArray(value) ? [] : {}, Object.fromEntries(after))
  }

  /** Returns a copy of an object if one of these fields carries an error. Its message may quote that error. */
  const changed = (value: unknown, fields: ReadonlyArray<readonly [PropertyKey, SchemaAST.AST]>): unknown => {
    const changes = fields.flatMap(([name, type]) => {
      if (!Predicate.hasProperty(value, name)) return []
      const field = visit(type, value[name], name === "cause" || name === "error" || name === "errors")
      return Object.is(field, value[name]) ? [] : [[name, { value: field, enumerable: true }] as const]
    })
    if (changes.length === 0) return value
    const own = Object.getOwnPropertyDescriptors(value)
    const message: unknown = own.message?.value
    return Object.create(Object.getPrototypeOf(value), {
      ...own,
      ...(typeof message === "string" && {
        message: { ...own.message, value: redactSecrets(message, errorJsonLimits.message) }
      }),
      ...Object.fromEntries(changes)
    })
  }

  return visit(schema.ast, failure, true)
}

const isJson = Schema.is(Schema.Json)

/** Whether a value has only lists, objects without a class, and primitives of JSON. A property may be `undefined`. */
const isPlainJson = (value: unknown, within: ReadonlyArray<unknown> = []): boolean => {
  if (!Predicate.isObjectKeyword(value)) return isJson(value)
  if (within.includes(value)) return false
  const path = [...within, value]
  if (Array.isArray(value)) return Array.from(value).every((entry) => isPlainJson(entry, path))
  if (!isOrdinaryObject(value) || !isPlainObject(value)) return false
  return Object.values(value).every((part) => part === undefined || isPlainJson(part, path))
}

/** Whether plain JSON is small, and has neither a secret nor a part of a request, such as `{ decline: { code: 65 } }`. */
const isHarmless = (json: unknown): boolean =>
  JSON.stringify(json).length <= errorJsonLimits.message && !hasHidden(json)

const hasHidden = (json: unknown): boolean =>
  Predicate.isObjectKeyword(json)
    ? Object.entries(json).some(([name, part]) => isSensitiveFieldName(name) || hasHidden(part))
    : Predicate.isString(json) && redactSecrets(json, errorJsonLimits.field) !== json

const guardOf = Function.memoize((ast: SchemaAST.AST) => Schema.is(Schema.make<Schema.Top>(ast)))

const idOf = ({ annotations }: SchemaAST.AST): unknown =>
  Predicate.hasProperty(annotations?.representation, "id") ? annotations.representation.id : undefined
