/** Payloads of visits that the present definition cannot read, without their secrets. */
import { Effect, Predicate, Record } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { codecsOf } from "../encoding/codecs.ts"
import { hasRedacted, payloadWriter, redactedPlaceholder } from "../encoding/redaction.ts"
import { isEncoded } from "../journal/encodedJournal.ts"
import type { Journal, Visit } from "../journal/Journal.ts"
import { type Fingerprint, readFingerprint } from "../versions/fingerprint.ts"
import type { Migrations } from "../versions/Migrations.ts"

/**
 * Returns a function that reads the payload of a visit as JSON. It hides what the version of the visit hides, and what the present version
 * hides. Without the schemas of a migration, only the journal says whether a payload has secrets, and such a payload is hidden as a whole.
 */
export const unreadPayloads = (
  journal: Journal,
  graph: Graph,
  migrations: Migrations
): ((visit: Visit) => Effect.Effect<unknown, JournalUnavailable>) => {
  const versions = new Map<number, Fingerprint | undefined>()
  return Effect.fnUntraced(function* (visit) {
    const { payload, place, version } = visit
    if (isEncoded(payload)) return redactedPlaceholder
    const old = migrations.definitionOf(version)
    if (old !== undefined) return byMigration(visit, old, graph, migrations)
    if (!versions.has(version)) versions.set(version, yield* readFingerprint(journal, graph.name, version))
    const isOpen = versions.get(version)?.places[place]?.redacted === false && !hasSecrets(graph, place)
    return isOpen ? JSON.parse(payload) : redactedPlaceholder
  })
}

const hasSecrets = ({ places }: Graph, place: string): boolean =>
  places.some(({ name, payload }) => name === place && hasRedacted(payload))

const byMigration = (visit: Visit, old: Graph, graph: Graph, migrations: Migrations): unknown => {
  try {
    const shown = shownBy(old, visit)
    if (!graph.places.some(({ payload }) => hasRedacted(payload))) return shown
    const present = migrations.migrateVisit(visit)
    const secrets = secretsOf(JSON.parse(present.payload), shownBy(graph, present))
    const stored = new Set(leavesOf(JSON.parse(visit.payload)))
    // A secret that the migration has computed may come from any part of the payload.
    return secrets.every((secret) => stored.has(secret)) ? without(new Set(secrets), shown) : redactedPlaceholder
  } catch {
    return redactedPlaceholder
  }
}

const shownBy = (graph: Graph, { payload, place }: Visit): unknown =>
  JSON.parse(payloadWriter(graph)(place, codecsOf(graph).payload(place).decode(payload)))

const leavesOf = (json: unknown): ReadonlyArray<unknown> =>
  Predicate.isObjectOrArray(json) ? Object.values(json).flatMap(leavesOf) : [json]

/** Returns the values of stored JSON that are missing in its shown form. */
const secretsOf = (stored: unknown, shown: unknown): ReadonlyArray<unknown> => {
  if (!Predicate.isObjectOrArray(stored) || !Predicate.isObjectOrArray(shown))
    return stored === shown ? [] : leavesOf(stored)
  const parts = new Map(Object.entries(shown))
  return Object.entries(stored).flatMap(([key, part]) => secretsOf(part, parts.get(key)))
}

const without = (secrets: ReadonlySet<unknown>, json: unknown): unknown => {
  if (Array.isArray(json)) return json.map((part) => without(secrets, part))
  if (Predicate.isObject(json)) return Record.map(json, (part) => without(secrets, part))
  return secrets.has(json) ? redactedPlaceholder : json
}
