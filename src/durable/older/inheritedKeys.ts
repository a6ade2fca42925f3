/**
 * Reads data of releases up to 0.12.0, which let a retried run or a repeated child inherit the idempotency keys of
 * earlier steps. No new run has such steps.
 *
 * A new step inherits from a saved one with the same state and payload (see `earlierVisits.ts`). In doubt,
 * `AmbiguousWorkDetector` blocks the run.
 */
import { Result } from "effect"
import { storedIdentityOf } from "../encoding/storedIdentity.ts"
import type { EarlierVisit } from "../journal/entryValues.ts"
import type { Change, LoadedRun } from "../journal/Journal.ts"
import type { Entries } from "../journal/runEntries.ts"
import { pendingDecisionOf } from "../journal/runStatus.ts"
import { newWorkMarker } from "../journal/storedNames.ts"
import { editMetadata } from "../records/metadata.ts"
import type { CompiledWorkflow } from "../worker/host/CompiledWorkflow.ts"
import { type EarlierVisits, readEarlierVisits } from "./stored/earlierVisits.ts"

type Next = NonNullable<Change["next"]>

type Decoders = Pick<CompiledWorkflow, "codecs" | "migrations">

/**
 * If an earlier execution had the same state and payload as `next`, records that `next` repeats it. For executions
 * marked `isOther`, an equal payload is not enough. An operator must also have chosen `next` (`isChosen`).
 */
export const inheritKeys = (
  code: Decoders,
  earlier: EarlierVisits,
  seq: number,
  next: Next,
  isChosen = false
): void => {
  const isSame = isSameAs(code, seq, next)
  earlier.repeat(seq, (visit) => (isChosen || !visit.isOther) && isSame(visit))
}

const isSameAs = (code: Decoders, seq: number, next: Next): ((visit: EarlierVisit) => boolean) => {
  let current: MigratedVisit | undefined
  return (visit) => {
    // Compare the raw stored data before decoding. A retry may go back to a payload of an older version, which a client
    // without the migrations cannot decode.
    if (visit.version === next.version && visit.place === next.place && visit.payload === next.payload) return true
    current ??= migrateVisit(code, { ...next, work: { seq } })
    return current.identity !== undefined && migrateVisit(code, visit).identity === current.identity
  }
}

/**
 * Returns the metadata for a transition that an operator or a migration forces. For a migration, also drops the link
 * between the current visit and the earlier visit that it was repeating.
 */
export const metadataForMove = (code: Decoders, run: LoadedRun, next: Next, by: "operator" | "migration"): Entries =>
  editMetadata(run.cells, (metadata) => {
    const { seq } = run.visit
    const earlier = readEarlierVisits(run, { metadata })
    if (by === "migration") earlier?.cancelRepeat(seq)
    else if (earlier !== undefined && isConfirmed(code, run, next)) metadata.set(newWorkMarker(seq + 1), 1)
    if (earlier !== undefined) inheritKeys(code, earlier, seq + 1, next, by === "operator")
  })

/**
 * Whether the operator is retrying exactly the step that the run is blocked on. Only then has the operator seen the
 * warning that the work may be a duplicate, and accepted the risk.
 */
const isConfirmed = (code: Decoders, run: LoadedRun, next: Next): boolean =>
  pendingDecisionOf(run) !== undefined &&
  migrateVisit(code, { ...run.visit, work: run.visit }).identity === identityOfVisit(code, next)

export const isWait = (code: CompiledWorkflow, visit: EarlierVisit): boolean => {
  const { place } = migrateVisit(code, visit)
  const work = code.graph.places.find(({ name }) => name === place)?.work
  return work?.kind === "wait" && !!work.signals?.length
}

const identityOfVisit = ({ codecs }: Decoders, { payload, place }: Pick<Next, "place" | "payload">): string =>
  `${place} ${storedIdentityOf(codecs.payload(place), payload)}`

interface MigratedVisit {
  readonly place: string
  /**
   * Identifies the state and payload. Absent if the current code cannot decode the payload, or if a migration moves
   * runs out of that state.
   */
  readonly identity?: string
}

type StoredVisit = Pick<EarlierVisit, "place" | "payload" | "version"> & { readonly work: { readonly seq: number } }

const migratedVisits = new WeakMap<StoredVisit, MigratedVisit>()

export const migrateVisit = (code: Decoders, visit: StoredVisit): MigratedVisit => {
  const convert = (): MigratedVisit => {
    const stored = { ...visit, seq: visit.work.seq, at: 0 }
    const { payload, place } = code.migrations.migrateVisit(stored, "inPlace")
    if (place !== visit.place && code.migrations.movesToAnotherState(stored)) return { place }
    const codec = code.codecs.payload(place)
    const identity = Result.try(() =>
      identityOfVisit(code, { place, payload: codec.encodeLenient(codec.decode(payload)) })
    )
    return Result.isSuccess(identity) ? { place, identity: identity.success } : { place }
  }
  const current = migratedVisits.get(visit) ?? Result.getOrElse(Result.try(convert), () => ({ place: visit.place }))
  migratedVisits.set(visit, current)
  return current
}
