/** A migrated run still has the steps of its old version. Without the migration, a refund would read their euros as cents. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { Journal, Step, Visit } from "../journal/Journal.ts"
import { convertedName } from "../journal/names.ts"
import { versionOf } from "./completedParts.ts"
import type { AnyMigration } from "./Migration.ts"

/** States whose payloads a migration converts, by the version from which it leads. */
type Converted = Readonly<Record<string, ReadonlyArray<string>>>

/** Stores which payloads some migrations convert. */
export const noteConverted = Effect.fnUntraced(function* (
  journal: Journal,
  workflow: string,
  migrations: ReadonlyArray<AnyMigration>
): Effect.fn.Return<void, JournalUnavailable> {
  if (migrations.length === 0) return
  const kept = (yield* journal.note(convertedName(workflow))) ?? "{}"
  const own: Converted = Object.fromEntries(
    migrations.map(({ cases, from }) => [from.version, Object.keys(cases.states ?? {})])
  )
  const text = JSON.stringify({ ...JSON.parse(kept), ...own })
  if (text !== kept) yield* journal.note(convertedName(workflow), text)
})

/** Returns the error for a step whose payload only a deleted migration could convert. */
type Unconverted = (step: Step, visit: Visit | undefined) => Error | undefined

/** Returns the check for the steps of a workflow; `undefined` if no migration was deleted. */
export const unconvertedIn = Effect.fnUntraced(function* (
  journal: Journal,
  { name, version: present }: Graph,
  migrations: ReadonlyArray<AnyMigration>
): Effect.fn.Return<Unconverted | undefined, JournalUnavailable> {
  if (migrations.length === present - 1) return undefined
  const converted: Converted = JSON.parse((yield* journal.note(convertedName(name))) ?? "{}")
  return (step, visit) => {
    const version = versionOf(step) ?? visit?.version ?? present
    if (step.kind === "run" || migrations.some(({ from }) => from.version === version)) return undefined
    const place = step.kind === "target" ? step.name : step.state
    const isConverted = Object.entries(converted).some(
      ([from, states]) => Number(from) >= version && Number(from) < present && states.includes(place)
    )
    return isConverted
      ? new Error(
          `A step of state '${step.state}' has the payload of '${place}' in version ${version}, which has to be converted: restore the migration from that version`
        )
      : undefined
  }
})
