/** Memory of journals that is also stored as a text, for a process that may end at any time. */
import { Effect, type Scope } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Journal } from "../../journal/Journal.ts"
import { Memory, make } from "./MemoryJournal.ts"

/** Storage of texts by name, such as `localStorage` and `sessionStorage`. */
export interface TextStorage {
  readonly getItem: (name: string) => string | null
  readonly setItem: (name: string, text: string) => void
}

class StoredMemory {
  readonly memory = new Memory()
  /** Number of open journals. */
  users = 0
  private readonly storage: TextStorage
  private readonly name: string

  constructor(storage: TextStorage, name: string) {
    this.storage = storage
    this.name = name
    this.memory.read(storage.getItem(name) ?? this.memory.text)
  }

  /** Executes a method of a journal, and stores its changes. If they cannot be stored, the memory is as it was before. */
  write<A>(change: Effect.Effect<A, JournalUnavailable>): Effect.Effect<A, JournalUnavailable> {
    return Effect.suspend(() => {
      // The storage may have another text: a new owner recovers the runs of the last page in memory only.
      const before = this.memory.text
      // All methods of a journal in memory are synchronous.
      const changed = Effect.runSyncExit(change)
      const { text } = this.memory
      if (text === before) return changed
      try {
        this.storage.setItem(this.name, text)
        return changed
      } catch (error) {
        this.memory.read(before)
        const reason = `'${this.name}' cannot be written to the storage, which may be full: delete other items, or keep fewer runs and steps (${error})`
        return Effect.fail(new JournalUnavailable({ reason }))
      }
    })
  }
}

/** The memories with an open journal. Two memories of one text would overwrite each other. */
const opened = new WeakMap<TextStorage, Map<string, StoredMemory>>()

const open = (storage: TextStorage, name: string): Effect.Effect<StoredMemory, JournalUnavailable, Scope.Scope> => {
  const names = opened.get(storage) ?? new Map<string, StoredMemory>()
  opened.set(storage, names)
  const opening = Effect.try({
    try: () => {
      const stored = names.get(name) ?? new StoredMemory(storage, name)
      names.set(name, stored)
      stored.users++
      return stored
    },
    catch: (error) => {
      const reason = `'${name}' in the storage cannot be read as runs of Sluice: remove it, or choose another name (${error})`
      return new JournalUnavailable({ reason })
    }
  })
  return Effect.acquireRelease(opening, (stored) =>
    Effect.sync(() => {
      if (--stored.users === 0) names.delete(name)
    })
  )
}

/** Opens a journal whose runs are stored as one item of a storage. */
export const openStored = (
  storage: TextStorage,
  name: string
): Effect.Effect<Journal, JournalUnavailable, Scope.Scope> =>
  Effect.map(open(storage, name), (stored) => {
    const journal = make(stored.memory)
    const writing =
      <Args extends ReadonlyArray<unknown>, A>(method: (...args: Args) => Effect.Effect<A, JournalUnavailable>) =>
      (...args: Args): Effect.Effect<A, JournalUnavailable> =>
        stored.write(method(...args))
    // Each method is listed here. A new method does not compile until it is decided whether it writes.
    return {
      create: writing(journal.create),
      commit: writing(journal.commit),
      take: writing(journal.take),
      putOff: writing(journal.putOff),
      bringForward: writing(journal.bringForward),
      wakeWaiting: writing(journal.wakeWaiting),
      requeue: writing(journal.requeue),
      send: writing(journal.send),
      withdraw: writing(journal.withdraw),
      revise: writing(journal.revise),
      purge: writing(journal.purge),
      trim: writing(journal.trim),
      remove: writing(journal.remove),
      note: writing(journal.note),
      replaceNote: writing(journal.replaceNote),
      aside: { parts: journal.aside.parts, giveBack: writing(journal.aside.giveBack) },
      own: journal.own,
      nextDue: journal.nextDue,
      backlog: journal.backlog,
      inbox: journal.inbox,
      asked: journal.asked,
      lastMessage: journal.lastMessage,
      messagesSince: journal.messagesSince,
      hasWorkers: journal.hasWorkers,
      find: journal.find,
      awaitEnd: journal.awaitEnd,
      visits: journal.visits,
      firstVisit: journal.firstVisit,
      toUndo: journal.toUndo,
      over: journal.over,
      namedSignals: journal.namedSignals,
      list: journal.list,
      counts: journal.counts,
      versions: journal.versions,
      cellsAt: journal.cellsAt
    }
  })
