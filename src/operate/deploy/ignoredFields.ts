/**
 * Finds the optional fields that a migration loses. If a migration forgets to copy an optional field to its new name,
 * its result is still valid, so neither the compiler nor the new schema objects.
 */
import { Array, Predicate, Result, SchemaAST } from "effect"
import { astOf } from "./astOf.ts"
import { isWithin, listFields, propertyPath, withoutMembers } from "./fieldPaths.ts"
import { samplesOf } from "./ruledSamples.ts"
import { storedForm } from "./storedForm.ts"
import type { StoredElement } from "./syntheticRuns.ts"

/** Returns the paths of the optional fields whose removal from a sample never changes the migration's result. */
export const findIgnoredFields = ({ before, migrate, rules }: StoredElement): ReadonlyArray<string> => {
  const optional = listFields(storedForm(astOf(before))).flatMap(([path, ast]) =>
    SchemaAST.isOptional(ast) ? withoutMembers(path) : []
  )
  if (migrate === undefined || optional.length === 0) return []
  const samples = samplesOf(before, rules)
  const tryMigrate = (text: string) => Result.getOrUndefined(Result.try(() => JSON.stringify(migrate(text))))
  const isIgnored = (field: string): boolean => {
    let isTested = false
    for (const text of samples) {
      const shorter = JSON.stringify(removeField(JSON.parse(text), "", field))
      const result = shorter === text ? undefined : tryMigrate(text)
      if (result === undefined) continue
      if (tryMigrate(shorter) !== result) return false
      isTested = true
    }
    return isTested
  }
  const ignored = Array.dedupe(optional).filter(isIgnored)
  return ignored
    .filter((path) => !ignored.some((outer) => outer !== path && isWithin(path, outer)))
    .map((path) => path.replace(/^\./, ""))
}

/** Removes `field` from the JSON at `path`. A `null` stays, because it holds no data that could be lost. */
const removeField = (json: unknown, path: string, field: string): unknown => {
  if (!isWithin(field, path)) return json
  if (Array.isArray(json))
    return json.map((item, n) => removeField(removeField(item, `${path}[]`, field), `${path}[${n}]`, field))
  if (!Predicate.isObject(json)) return json
  return Object.fromEntries(
    Object.entries(json)
      .filter(([key, value]) => value === null || propertyPath(path, key) !== field)
      .map(([key, value]) => [key, removeField(removeField(value, `${path}.*`, field), propertyPath(path, key), field)])
  )
}
