/** The visit that a durable run is in. Each transition makes a new one. */
import type { StoredVisit } from "../../core/engine/model.ts"
import { Checkpoint, type Layers, type NotesData, noNotes } from "../../core/engine/run/checkpoint.ts"
import type { Migrated } from "../encoding/migratedRun.ts"

export class CurrentVisit implements StoredVisit {
  readonly seq: number
  /** False if the visit was loaded while it waits for its start time. */
  readonly hasBegun: boolean
  /** Start of the work, in milliseconds since the epoch. If the notes have a start, that one counts. */
  private readonly began: number
  /** Layers of the policies of the state. */
  private readonly layers: Layers
  /** Notes of the visit; `undefined` until there is something to remember. */
  notesIfAny: Checkpoint | undefined
  /** Notes as the journal has them. */
  writtenNotes: string | undefined
  /** Changes of a migration, until they are written. */
  migrated: Migrated | undefined

  constructor(seq: number, at: number, layers: Layers, written?: string, migrated?: Migrated) {
    const notes = written === undefined ? undefined : new Checkpoint(JSON.parse(written), layers)
    this.seq = seq
    this.hasBegun = notes === undefined || notes.begun > 0 || !notes.isPostponed
    this.began = (this.hasBegun ? undefined : notes?.begins) ?? at
    this.layers = layers
    this.notesIfAny = notes
    this.writtenNotes = written
    this.migrated = migrated
  }

  get notes(): Checkpoint {
    this.notesIfAny ??= new Checkpoint(undefined, this.layers)
    return this.notesIfAny
  }

  get attempt(): number {
    return this.notesIfAny?.attempt ?? 0
  }

  get begins(): number {
    return this.notes.heard?.since ?? this.began
  }

  /** Returns the notes for a visit that another process has to restart: those in the journal, and the times that it has heard since. */
  notesOfRestart(added?: Partial<NotesData>): string {
    const { notes, writtenNotes } = this
    const before: NotesData = writtenNotes === undefined ? noNotes : JSON.parse(writtenNotes)
    return JSON.stringify({ ...before, heard: notes.heard, ...added } satisfies NotesData)
  }
}
