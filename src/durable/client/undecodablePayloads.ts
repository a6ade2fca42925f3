/** Shows the payloads of old steps that the current definition cannot decode, without leaking secrets. */
import { Effect, Predicate, Record } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { codecsOf } from "../encoding/codecs.ts"
import { hasRedacted, payloadWriter, redactedPlaceholder } from "../encoding/redaction.ts"
import { isEncoded } from "../journal/encodedText.ts"
import type { Journal, Visit } from "../journal/Journal.ts"
import { type Fingerprint, readFingerprint } from "../versions/fingerprint.ts"
import type { Migrations } from "../versions/Migrations.ts"
import { schemaIds } from "../versions/renamedFields.ts"

/**
 * Returns a function that reads a step's payload as JSON. It hides every field that is secret in the step's version of
 * the definition, or in the current version. Finding those fields requires a migration from the step's version. If
 * there is no migration, a payload that has any secret is hidden entirely.
 */
export const makeRawPayloadReader = (
  journal: Journal,
  graph: Graph,
  migrations: Migrations
): ((visit: Visit) => Effect.Effect<unknown, JournalUnavailable>) => {
  const fingerprints = new Map<number, Fingerprint | undefined>()
  return Effect.fnUntraced(function* (visit) {
    const { payload, place, version } = visit
    if (isEncoded(payload)) return redactedPlaceholder
    const oldGraph = migrations.definitionOf(version)
    if (oldGraph !== undefined) return redactUsingMigration(visit, oldGraph, graph, migrations)
    if (!fingerprints.has(version)) fingerprints.set(version, yield* readFingerprint(journal, graph.name, version))
    const { places, renamed } = fingerprints.get(version) ?? {}
    // The fingerprint does not say whether a former field was a secret.
    const hasFormerFields = renamed?.[schemaIds.payload(place)] !== undefined
    const isSafeToShow = places?.[place]?.redacted === false && !hasFormerFields && !hasSecrets(graph, place)
    return isSafeToShow ? JSON.parse(payload) : redactedPlaceholder
  })
}

const hasSecrets = ({ places }: Graph, place: string): boolean =>
  places.some(({ name, payload }) => name === place && hasRedacted(payload))

const redactUsingMigration = (visit: Visit, oldGraph: Graph, graph: Graph, migrations: Migrations): unknown => {
  try {
    const redacted = redactWith(oldGraph, visit)
    if (!graph.places.some(({ payload }) => hasRedacted(payload))) return redacted
    const migrated = migrations.migrateVisit(visit)
    const secrets = findSecrets(JSON.parse(migrated.payload), redactWith(graph, migrated))
    const stored = new Set(leavesOf(JSON.parse(visit.payload)))
    // If the migration computed a secret, we cannot tell which old field it came from, so the whole payload is hidden.
    return secrets.every((secret) => stored.has(secret))
      ? redactValues(new Set(secrets), redacted)
      : redactedPlaceholder
  } catch {
    return redactedPlaceholder
  }
}

const redactWith = (graph: Graph, { payload, place }: Visit): unknown =>
  JSON.parse(payloadWriter(graph)(place, codecsOf(graph).payload(place).decode(payload)))

const leavesOf = (json: unknown): ReadonlyArray<unknown> =>
  Predicate.isObjectOrArray(json) ? Object.values(json).flatMap(leavesOf) : [json]

/** Returns the values that appear in `stored` but are hidden in `redacted`. */
const findSecrets = (stored: unknown, redacted: unknown): ReadonlyArray<unknown> => {
  if (!Predicate.isObjectOrArray(stored) || !Predicate.isObjectOrArray(redacted))
    return stored === redacted ? [] : leavesOf(stored)
  const redactedFields = new Map(Object.entries(redacted))
  return Object.entries(stored).flatMap(([key, value]) => findSecrets(value, redactedFields.get(key)))
}

const redactValues = (secrets: ReadonlySet<unknown>, json: unknown): unknown => {
  if (Array.isArray(json)) return json.map((value) => redactValues(secrets, value))
  if (Predicate.isObject(json)) return Record.map(json, (value) => redactValues(secrets, value))
  return secrets.has(json) ? redactedPlaceholder : json
}
