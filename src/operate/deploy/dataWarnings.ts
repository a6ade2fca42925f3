/** Describes what may happen to stored data that the new code can read: it may lose a field, or change its meaning. */
import type { PayloadSchema } from "../../core/types/Place.ts"
import type { DeployedWorkflow } from "../../durable/versions/DryRun.ts"
import { astOf } from "./astOf.ts"
import { hasChangedCodec, redefinedFormatNames } from "./changedRules.ts"
import { hasChangedDecodedType } from "./decodedTypes.ts"
import { decodesDifferently, findLostFields } from "./decodingDifferences.ts"
import { droppedFields } from "./droppedFields.ts"
import type { Finding } from "./Finding.ts"
import { functionsIn, rulesOf, stringRulesIn } from "./fieldRules.ts"
import { hasHiddenCodec } from "./hiddenCodecs.ts"
import { findIgnoredFields } from "./ignoredFields.ts"
import { currentFormat } from "./PublishedFormat.ts"
import type { Published } from "./publishedDefinitions.ts"
import { samplesOf } from "./ruledSamples.ts"
import { describeSchema } from "./schemaCode.ts"
import { storedForm } from "./storedForm.ts"
import type { ElementId, StoredElement } from "./syntheticRuns.ts"

export interface DataWarning extends Pick<Finding, "problem" | "losesData"> {
  /** Whether the change loses data or repeats work, so that the check fails unless the version is raised. */
  readonly isHarmful: boolean
}

const loss = (problem: string): DataWarning => ({ problem, isHarmful: true, losesData: true })

const remark = (problem: string): DataWarning => ({ problem, isHarmful: false })

export const dataWarnings = (
  element: StoredElement,
  { format, graph }: Published,
  deployed: DeployedWorkflow
): ReadonlyArray<DataWarning> => {
  const { at, before, isConverted, now, rules } = element
  if (at.kind === "step") return []
  if (isConverted)
    return findIgnoredFields(element).map((path) =>
      loss(`the migration ignores the optional field '${path}', so its stored data is dropped`)
    )
  if (now === undefined)
    return at.kind === "branch"
      ? describeUnstoredResult(at, deployed)
      : [loss("it no longer exists, so its stored data is dropped")]
  const isSameVersion = graph.version === deployed.graph.version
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
  const losses = [
    ...removedFields.map((path) => `the field '${path}' no longer exists, so its stored data is dropped`),
    ...(isSame || removedFields.length > 0 ? [] : findLostFields(now, examples)).map(
      (path) => `the field '${path}' is no longer read in some values, so its stored data is dropped`
    ),
    ...(changesMeaning
      ? [
          "its codec differs from the published one, so stored values may change their meaning: raise the version, and migrate them"
        ]
      : [])
  ]
  const remarks = [
    ...addedFields.map(
      (path) =>
        `a process running the old code drops the new field '${path}': stop such processes first, or raise the version`
    ),
    ...(hasChangedDecodedType(element.decodedTypes, now)
      ? ["a transformation decodes to another schema, which may reject stored values: `sluice runs check` tests them"]
      : []),
    ...redefinedFormatNames(element).map(
      (name) =>
        `this release of Zod defines the format '${name}' differently: \`sluice runs check\` tests the real values`
    ),
    ...describeAssumption(now, rules !== undefined)
  ]
  return [...losses.map(loss), ...remarks.map(remark)]
}

/** Without the handlers, the results of all branches would seem to be gone. */
const describeUnstoredResult = (
  { name, part }: ElementId,
  { graph, specs }: DeployedWorkflow
): ReadonlyArray<DataWarning> => {
  if (specs === undefined) return []
  const work = graph.places.find((place) => place.name === name)?.work
  const isExecuted = part === undefined ? work?.kind === "forEach" : work?.branches?.includes(part)
  return isExecuted
    ? [{ problem: "its result is no longer stored, so it is executed again", isHarmful: true }]
    : [remark("it no longer exists, so its stored result is ignored")]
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
