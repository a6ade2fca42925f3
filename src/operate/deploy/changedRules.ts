/**
 * Compares the recorded rules of a Zod schema with the current ones. A stricter pattern blocks stored runs, but leaves
 * the schema's published copy unchanged.
 */
import { Array, Equal, Record, type SchemaAST } from "effect"
import { withChanges } from "../../core/base/withChanges.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { markAsValidated } from "../../durable/encoding/acceptedSignals.ts"
import { astOf } from "./astOf.ts"
import { compareSchemas } from "./compareSchemas.ts"
import { isWithin, listFields, mapFields, withoutMembers } from "./fieldPaths.ts"
import {
  type FieldRules,
  functionsIn,
  keepsFunction,
  redefinedFormats,
  rulesOf,
  stringRulesIn,
  withoutHashes
} from "./fieldRules.ts"
import { passesFunctions } from "./passesFunctions.ts"
import { generateRuledSamples, matches, withRules } from "./ruledSamples.ts"
import type { StoredElement } from "./syntheticRuns.ts"

/** A value that passes the old patterns, but that the new code cannot read. */
export interface RejectedValue {
  readonly example: string
  readonly error: unknown
  /** False if a function of the old schema may have kept runs from storing the value. */
  readonly isCertain: boolean
}

export const findRejectedValue = ({ at, before, now, rules, tryLoad }: StoredElement): RejectedValue | undefined => {
  if (rules === undefined || now === undefined) return undefined
  const newRules = rulesOf(now)
  if (Equal.equals(withoutHashes(rules), withoutHashes(newRules))) return undefined
  const functions = functionsIn(rules)
  // Behind a `.catch`, a run may have stored a fallback that does not match the pattern.
  const fallbacks = functions.filter(([, kind]) => kind === "catch")
  const old = withRules(before, outside(rules, fallbacks), newRules)
  const narrowed = compareSchemas(old, withRules(now, newRules)).map(({ narrowed }) => narrowed)
  const rejected = generateRuledSamples(before, old, [...narrowed, ...narrowed.map(withEveryField), old])
    .toSorted((a, b) => a.length - b.length)
    .flatMap((example) => {
      // The sender has checked a signal's refinements, whose answer may change with time.
      const obstacle = tryLoad(at.kind === "signal" ? markAsValidated(example) : example)
      return obstacle === undefined ? [] : [{ example, error: obstacle.error }]
    })
  // If a refinement is unchanged, the new schema can tell what the old one accepted. An edited one may have handed a
  // rule over to the new pattern.
  const unknownFunctions = functions.filter(([path, kind]) => !keepsFunction(rules, newRules, path, kind))
  const outsideFunctions = withRules(now, outside(newRules, functions))
  const outsideUnknownFunctions = withRules(now, outside(newRules, unknownFunctions))
  const proof = rejected.find(
    ({ example }) =>
      matches(astOf(now), example) &&
      (!matches(outsideFunctions, example) ||
        (!matches(outsideUnknownFunctions, example) && passesFunctions(now, example)))
  )
  const found = proof ?? rejected[0]
  return found && { ...found, isCertain: proof !== undefined }
}

/** Makes optional fields required. Generated values have a limited size, so large objects would hardly ever have them. */
const withEveryField = (root: SchemaAST.AST): SchemaAST.AST =>
  mapFields(root, (ast) => withChanges(ast, { context: undefined }))

/** Keeps the rules of the fields that none of the functions can see. */
const outside = (rules: FieldRules, functions: ReadonlyArray<readonly [path: string, kind: unknown]>): FieldRules =>
  Record.filter(rules, (_, path) => !functions.some(([outer]) => isWithin(withoutMembers(path), withoutMembers(outer))))

/** Returns the named formats, such as `ulid`, that accept other strings since an upgrade of Zod. */
export const redefinedFormatNames = ({ now, rules = {} }: StoredElement): ReadonlyArray<string> =>
  Array.dedupe(
    redefinedFormats(stringRulesIn(rules), stringRulesIn(now === undefined ? {} : rulesOf(now))).map(([{ format }]) =>
      String(format)
    )
  )

/** Whether a field that both schemas have has gained or lost a codec that leaves its type as it is. */
export const hasChangedCodec = ({ before, now, rules }: StoredElement): boolean => {
  if (rules === undefined || now === undefined) return false
  const codecPaths = (fieldRules: FieldRules) =>
    functionsIn(fieldRules).flatMap(([path, kind]) => (kind === "codec" ? withoutMembers(path) : []))
  const lacksCodec = (schema: PayloadSchema, fieldRules: FieldRules) => (path: string) =>
    !codecPaths(fieldRules).includes(path) &&
    listFields(astOf(schema)).some(([field]) => withoutMembers(field) === path)
  return (
    codecPaths(rulesOf(now)).some(lacksCodec(before, rules)) || codecPaths(rules).some(lacksCodec(now, rulesOf(now)))
  )
}
