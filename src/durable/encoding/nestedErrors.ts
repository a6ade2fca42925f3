/**
 * Sanitizes undeclared errors that are nested in a declared failure, such as in `cause: Schema.Defect()`. They may hold
 * secrets or data that cannot be stored.
 */
import { Function, Predicate, Schema, type SchemaAST } from "effect"
import { errorFromJson, errorJsonLimits, errorToJson } from "../../core/base/errorJson.ts"
import { isError } from "../../core/base/formatErrorLine.ts"
import { isSensitiveFieldName, redactSecrets } from "../../core/base/secrets.ts"
import { isOrdinaryObject, isPlainObject } from "../../core/graph/jsonDataLoss.ts"

/**
 * Returns a copy of `failure` whose nested errors keep only the fields that we store for undeclared errors. Calls
 * `found` with each nested error. If there are none, returns `failure` itself.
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
        // An `Unknown` without an encoding may hold ordinary data rather than an error.
        if (ast.encoding === undefined && !isFailure) return replaceErrorsInData(value, [])
        found(value)
        if (!isPlainJson(value) || (ast.encoding !== undefined && !isHarmless(value))) return errorToJson(value)
        // `Schema.Unknown` cannot encode `undefined` properties, so strip them.
        return isJson(value) ? value : JSON.parse(JSON.stringify(value))
      case "Declaration": {
        if (idOf(ast) === "effect/schema/Error") {
          found(value)
          return errorFromJson(errorToJson(value))
        }
        // A schema class has its fields as its only type parameter.
        const [inner] = ast.typeParameters
        if (inner === undefined) return value
        if (inner._tag === "Objects" && ast.encoding !== undefined) return visit(inner, value, false)
        return idOf(ast) === "effect/schema/Option" ? replaceErrorsInFields(value, [["value", inner]]) : value
      }
      case "Objects": {
        const named = new Map(ast.propertySignatures.map(({ name, type }) => [name, type]))
        const [index] = ast.indexSignatures
        const others = index === undefined ? [] : Object.keys(value).map((name) => [name, index.type] as const)
        return replaceErrorsInFields(value, [...new Map([...others, ...named])])
      }
      case "Arrays": {
        if (!Array.isArray(value)) return value
        const entries = value.map((entry, position) => {
          const type = ast.elements[position] ?? ast.rest[0]
          return type === undefined ? entry : visit(type, entry, isFailure)
        })
        return entries.every((entry, position) => entry === value[position]) ? value : entries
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

  /** Replaces the errors at any depth of arrays and plain objects, and copies only what changes. */
  const replaceErrorsInData = (value: unknown, ancestors: ReadonlyArray<unknown>): unknown => {
    if (isError(value)) {
      found(value)
      return errorToJson(value)
    }
    if (!Predicate.isObjectKeyword(value) || ancestors.includes(value)) return value
    if (!Array.isArray(value) && !isPlainObject(value)) return value
    const before = Object.entries(value)
    const after = before.map(([name, child]) => [name, replaceErrorsInData(child, [...ancestors, value])] as const)
    if (after.every(([, child], position) => Object.is(child, before[position]![1]))) return value
    return Object.assign(Array.isArray(value) ? [] : {}, Object.fromEntries(after))
  }

  /**
   * Sanitizes any errors in these fields, and returns a copy of the object if there were some. The copy's `message` is
   * redacted too, because it may quote those errors.
   */
  const replaceErrorsInFields = (
    value: unknown,
    fields: ReadonlyArray<readonly [PropertyKey, SchemaAST.AST]>
  ): unknown => {
    const changes = fields.flatMap(([name, type]) => {
      if (!Predicate.hasProperty(value, name)) return []
      const field = visit(type, value[name], name === "cause" || name === "error" || name === "errors")
      return Object.is(field, value[name]) ? [] : [[name, { value: field, enumerable: true }] as const]
    })
    if (changes.length === 0) return value
    const descriptors = Object.getOwnPropertyDescriptors(value)
    const message: unknown = descriptors.message?.value
    return Object.create(Object.getPrototypeOf(value), {
      ...descriptors,
      ...(typeof message === "string" && {
        message: { ...descriptors.message, value: redactSecrets(message, errorJsonLimits.message) }
      }),
      ...Object.fromEntries(changes)
    })
  }

  return visit(schema.ast, failure, true)
}

const isJson = Schema.is(Schema.Json)

/** Whether a value consists only of arrays, plain objects and JSON primitives. Properties may be `undefined`. */
const isPlainJson = (value: unknown, ancestors: ReadonlyArray<unknown> = []): boolean => {
  if (!Predicate.isObjectKeyword(value)) return isJson(value)
  if (ancestors.includes(value)) return false
  const path = [...ancestors, value]
  if (Array.isArray(value)) return Array.from(value).every((entry) => isPlainJson(entry, path))
  if (!isOrdinaryObject(value) || !isPlainObject(value)) return false
  return Object.values(value).every((child) => child === undefined || isPlainJson(child, path))
}

/**
 * Whether JSON is safe to store unchanged, like `{ decline: { code: 65 } }`: it is small, and contains no secrets or
 * request data.
 */
const isHarmless = (json: unknown): boolean =>
  JSON.stringify(json).length <= errorJsonLimits.message && !hasSensitiveData(json)

const hasSensitiveData = (json: unknown): boolean =>
  Predicate.isObjectKeyword(json)
    ? Object.entries(json).some(([name, child]) => isSensitiveFieldName(name) || hasSensitiveData(child))
    : Predicate.isString(json) && redactSecrets(json, errorJsonLimits.field) !== json

const guardOf = Function.memoize((ast: SchemaAST.AST) => Schema.is(Schema.make<Schema.Top>(ast)))

const idOf = ({ annotations }: SchemaAST.AST): unknown =>
  Predicate.hasProperty(annotations?.representation, "id") ? annotations.representation.id : undefined
