/** Finds every definition that a worker has stored, including those of workflows and versions that have no runs. */
import { Effect } from "effect"
import type { Journal } from "../../durable/journal/Journal.ts"
import type { JournalEffect } from "../../durable/records/declareRecord.ts"
import { type Fingerprint, readFingerprint } from "../../durable/versions/fingerprint.ts"

/** Matches the result of `fingerprintNoteName`. */
const noteNamePattern = /^version (\d+) of (.*)$/s

/** Returns the workflow and version of each stored definition. The CLI's journals all have shortcuts. */
export const listDefinitions = (
  journal: Journal
): JournalEffect<ReadonlyArray<{ readonly workflow: string; readonly version: number }>> =>
  Effect.map(journal.shortcuts?.noteNames("version ") ?? Effect.succeed([]), (names) =>
    names.flatMap((name) => {
      const match = noteNamePattern.exec(name)
      return match === null ? [] : { workflow: match[2]!, version: Number(match[1]) }
    })
  )

/** Reads all versions of one workflow, or of all workflows. */
export const readDefinitions = (
  journal: Journal,
  only: string | undefined
): JournalEffect<ReadonlyArray<Fingerprint>> =>
  Effect.gen(function* () {
    const wanted = (yield* listDefinitions(journal)).filter(({ workflow }) => workflow === (only ?? workflow))
    const found = yield* Effect.forEach(wanted, ({ version, workflow }) => readFingerprint(journal, workflow, version))
    return found.filter((definition) => definition !== undefined)
  })
