/** Describes what may happen to stored data that the new code can read: it may lose a field, or change its meaning. */
import type { Graph } from "../../core/graph/Graph.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { astOf } from "./astOf.ts"
import { hasChangedCodec, redefinedFormatNames } from "./changedRules.ts"
import { hasChangedDecodedType } from "./decodedTypes.ts"
import { decodesDifferently, findLostFields } from "./decodingDifferences.ts"
import { droppedFields } from "./droppedFields.ts"
import { functionsIn, rulesOf, stringRulesIn } from "./fieldRules.ts"
import { hasHiddenCodec } from "./hiddenCodecs.ts"
import { findIgnoredFields } from "./ignoredFields.ts"
import { currentFormat } from "./PublishedFormat.ts"
import type { Published } from "./publishedDefinitions.ts"
import { samplesOf } from "./ruledSamples.ts"
import { describeSchema } from "./schemaCode.ts"
import { storedForm } from "./storedForm.ts"
import type { StoredElement } from "./syntheticRuns.ts"

export const dataWarnings = (
  element: StoredElement,
  { format, graph }: Published,
  { version }: Graph
): ReadonlyArray<string> => {
  const { at, before, isConverted, now, rules } = element
  if (at.kind === "step") return []
  if (isConverted)
    return findIgnoredFields(element).map(
      (path) => `the migration ignores the optional field '${path}', so its stored data is dropped`
    )
  if (now === undefined)
    return [
      at.kind === "branch"
        ? "its result is no longer stored, so it is executed again"
        : "it no longer exists, so its stored data is dropped"
    ]
  const isSameVersion = graph.version === version
  const isSame = describeSchema(before, format).text === describeSchema(now, format).text
  // A Standard Schema that gets a codec keeps its published code, and only gains a mark. The result of a branch is
  // never marked, so its codec would always look new.
  const mayDecodeDifferently = !isSame || (at.kind !== "branch" && hasHiddenCodec(now))
  const examples = mayDecodeDifferently && format.isExact ? samplesOf(before, rules) : []
  const removedFields = droppedFields(storedForm(astOf(before)), storedForm(astOf(now)))
  const addedFields = !isSame && isSameVersion ? droppedFields(storedForm(astOf(now)), storedForm(astOf(before))) : []
  const keepsCodec = rules !== undefined && functionsIn(rules).some(([, kind]) => kind === "codec")
  const changesMeaning =
    isSameVersion && (hasChangedCodec(element) || (!keepsCodec && decodesDifferently(before, now, examples)))
  return [
    ...addedFields.map(
      (path) =>
        `a process running the old code drops the new field '${path}': stop such processes first, or raise the version`
    ),
    ...removedFields.map((path) => `the field '${path}' no longer exists, so its stored data is dropped`),
    ...(isSame || removedFields.length > 0 ? [] : findLostFields(now, examples)).map(
      (path) => `the field '${path}' is no longer read in some values, so its stored data is dropped`
    ),
    ...(changesMeaning
      ? [
          "its codec differs from the published one, so stored values may change their meaning: raise the version, and migrate them"
        ]
      : []),
    ...(hasChangedDecodedType(element.decodedTypes, now)
      ? ["a transformation decodes to another schema, which may reject stored values: `sluice runs check` tests them"]
      : []),
    ...redefinedFormatNames(element).map(
      (name) =>
        `this release of Zod defines the format '${name}' differently: \`sluice runs check\` tests the real values`
    ),
    ...describeAssumption(now, rules !== undefined)
  ]
}

const describeAssumption = (schema: PayloadSchema, hasRecordedRules: boolean): ReadonlyArray<string> => {
  if (!describeSchema(schema, currentFormat).isApproximate) return []
  const rules = rulesOf(schema)
  if (stringRulesIn(rules).length === 0 || functionsIn(rules).length > 0)
    return ["its schema uses a custom function, which is assumed to be unchanged"]
  return hasRecordedRules
    ? []
    : ["its patterns are assumed to be unchanged, because the published file lacks them: `sluice publish` adds them"]
}
