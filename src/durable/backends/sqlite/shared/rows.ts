/** The row types of the SQLite tables, and their conversion to the types in `Journal`. */
import type { Priority, RunStatus } from "../../../../core/base/status.ts"
import type { LoadedRun, Part, StatusRecord, Visit } from "../../../journal/Journal.ts"

export interface RunRow {
  readonly n: number
  readonly workflow: string
  readonly id: string
  readonly version: number
  readonly input: string
  readonly started_at: number
  readonly deadline: number | null
  readonly compensation_timeout: number | null
  readonly caller: number | null
  readonly tags: string
  readonly queue: string | null
  readonly is_first: number
  readonly is_awaited: number
  readonly priority: Priority
  readonly trace: string | null
  readonly status: RunStatus
  readonly since: number
  readonly wake_at: number | null
  readonly waits_for: string
  readonly notes: string | null
  readonly reason: string | null
  readonly held: number
  readonly seq: number
  readonly recoveries: number
  readonly origin: string | null
}

/**
 * A run joined with its latest row in `sluice_step`. `has_cells` and `has_parts` say whether it also has store values
 * or results to load.
 */
export interface ListedRow extends RunRow {
  readonly visit_seq: number
  readonly visit_place: string
  readonly payload: string
  readonly at: number
  readonly visit_version: number
  readonly is_old: number
  readonly has_cells: number
  readonly has_parts: number
}

/** A run's latest row in `sluice_step`. `stream` says where the run's event stream currently ends, as JSON. */
export interface VisitRow extends Visit, Pick<ListedRow, "is_old" | "has_cells" | "has_parts"> {
  readonly stream: string | null
}

export interface PartRow<P extends Part> extends Omit<Part, "undo" | "kind" | "life"> {
  readonly kind: P["kind"]
  readonly life: string | null
  readonly undo: number
}

/** Builds a `LoadedRun` from its rows. The inbox is left empty. */
export const toRun = (
  row: RunRow,
  { is_old, ...visit }: Visit & Pick<ListedRow, "is_old">,
  storeValues: LoadedRun["cells"],
  parts: LoadedRun["parts"]
): LoadedRun => {
  // Transitions do not update `sluice_run`, so the row may describe an earlier state. If so, ignore its saved progress
  // (`notes`) and crash count (`recoveries`).
  const isRowCurrent = row.seq === visit.seq
  const { notes, reason, since, status, waitsFor, wakeAt } = toStatusRecord(row)
  return {
    workflow: row.workflow,
    version: visit.version,
    id: row.id,
    origin: row.origin ?? undefined,
    input: row.input,
    startedAt: row.started_at,
    deadline: row.deadline ?? undefined,
    compensationTimeout: row.compensation_timeout ?? undefined,
    caller: row.caller ?? undefined,
    tags: JSON.parse(row.tags),
    queue: row.queue ?? undefined,
    priority: row.priority,
    trace: row.trace ?? undefined,
    status,
    since,
    wakeAt,
    waitsFor,
    notes: isRowCurrent ? notes : undefined,
    reason,
    key: row.n,
    isFirst: row.is_first === 1,
    visit,
    ...(is_old === 1 && { isInOldStep: true }),
    recoveries: isRowCurrent ? row.recoveries : 0,
    cells: storeValues,
    parts,
    inbox: []
  }
}

export const toIdentity = (row: RunRow): Pick<LoadedRun, "key" | "id" | "origin" | "caller" | "status"> => ({
  key: row.n,
  id: row.id,
  origin: row.origin ?? undefined,
  caller: row.caller ?? undefined,
  status: row.status
})

export const toStatusRecord = (row: RunRow): StatusRecord => ({
  status: row.status,
  since: row.since,
  wakeAt: row.wake_at ?? undefined,
  waitsFor: JSON.parse(row.waits_for),
  notes: row.notes ?? undefined,
  reason: row.reason ?? undefined
})

export const toPart = <P extends Part>(row: PartRow<P>, value: string): Part & Pick<P, "kind"> => ({
  seq: row.seq,
  n: row.n,
  state: row.state,
  kind: row.kind,
  name: row.name,
  value,
  undo: row.undo === 1,
  life: row.life ?? undefined
})
