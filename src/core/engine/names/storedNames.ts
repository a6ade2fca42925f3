/**
 * Every name that the engine writes to a journal or puts into an idempotency key.
 *
 * Never change these strings. If `o/3/undo/0` became `o/3/compensate/0`, a run that was refunding a charge during the
 * deploy would refund it again under the new key. Renaming the constants is safe. So is adding a string, because older
 * releases ignore names they do not know.
 *
 * The same applies to `formatKey`, `formatChildId`, `ItemNames`, `identityOf` and the names in
 * `runMetadata.ts` and `durable/journal/storedNames.ts`.
 */
import { type MetadataName, metadataNames } from "./runMetadata.ts"

// Idempotency keys

/**
 * Returns a compensation's idempotency key. `origin` is the run's key prefix, `seq` numbers the states that the run has
 * entered, and `n` numbers the steps completed in that state.
 */
export const compensationKey = (origin: string, seq: number, n: number): string => `${origin}/${seq}/undo/${n}`

/**
 * Returns an unused idempotency key for a wait state's `.undo`. It is needed when the state's first
 * handler has used `key` and returned `stay`. With `key` itself, the compensation would wrongly undo that handler's
 * side effects.
 */
export const unfinishedWaitKey = (key: string): string => `${key}/waiting`

export const signalCallPrefix = "signal/"

/** Names the handler call for the run's `n`th signal. */
export const signalCallName: (n: number) => MetadataName = metadataNames.signalCall

/**
 * Whether `call` names a call of a signal handler. The name does not identify a state, because a signal can be requeued
 * and handled in a later state.
 */
export const isSignalCall = (call: string): call is MetadataName => metadataNames.signalCall.matches(call)

/** Names a timer of visit `seq` in an idempotency key, as in `3/after/60000`. */
export const qualifiedTimerName = (seq: number | string, name: string): string => `${seq}/after/${name}`

/**
 * Names one call of a timer's handler, for its idempotency key: `3/after/60000` for the first call, and
 * `3/after/60000.2` for the second.
 */
export const timerCallName = (seq: number, name: string, previousCalls: number): string =>
  qualifiedTimerName(seq, previousCalls === 0 ? name : `${name}.${previousCalls + 1}`)

// Names of timers and policies in the saved progress of a state

export const waitDeadlineName = "wait"

/** Timers are named after their duration in milliseconds. This name is for timers whose duration is a function. */
export const computedTimerName = "computed"

/** Two one-minute timers on a state are named `60000` and `60000-2`. */
export const duplicateTimerPrefix = (name: string): string => `${name}-`

/** Turns `60000-2` back into `60000`. */
export const baseTimerName = (name: string): string => name.replace(/(?<=.)-\d+$/, "")

export const retryPolicyName = "retry"

/** Omit `millis` if the timeout's duration is a function. */
export const timeoutPolicyName = (millis?: number): string => (millis === undefined ? "timeout" : `timeout ${millis}`)

/** Prefix for numbering policies that share a name: a state's second retry policy is `retry #2`. */
export const duplicatePolicyPrefix = (name: string): string => `${name} #`

// Names that record when work gets a new idempotency key

/**
 * Names a marker of releases up to 0.12.0: a child workflow failed or was undone, but its caller's idempotency key stays the
 * same. The marker is stored in the format of an undone handler call.
 */
export const continuationMarker = (workName: string): string => `continued${workName}`

// These entries record what a state used its idempotency keys for. A step that inherits a key reads them, to check
// that it is repeating the same requests.

export const usageEntry: (seq: number, name: string) => MetadataName = metadataNames.usage

/** The inverse of `usageEntry`. Returns `undefined` for any other metadata entry. */
export const parseUsageEntry = (entry: string): { readonly seq: number; readonly name: string } | undefined => {
  const [, seq, name] = metadataNames.usage.pattern.exec(entry) ?? []
  return name === undefined ? undefined : { seq: Number(seq), name }
}

/** Prefixes for the `name` in `usageEntry`. For example, `call.flight` is the `call` entry of the branch `flight`. */
export const usageKinds = {
  /** Hash of the branch results that a join received, or of a child's outcome. */
  input: "input",
  /** Hash of an in-memory child's input. */
  call: "call",
  /** Hash of the attempt number and the idempotency key's version. Written when an in-memory child is called. */
  attempt: "attempt",
  /**
   * Exists when a `catch` handler is the idempotency key's only reader. The value is the key's version, which increases
   * after each undo.
   */
  catch: "catch",
  /** This entry exists if the idempotency key was last read by a `catch` handler. */
  caught: "caught"
} as const

/** Prefixes for the entries that hold `forEach` items' hashes, one for each `Naming`. The item's name follows. */
export const itemUsagePrefixes = { name: "named.", value: "value.", content: "item." } as const

/** Prefix of an entry in which releases up to 0.12.0 recorded one call of a `forEach`'s `name` function. */
export const nameSamplePrefix = "sample "

/** Names the entry that holds the largest number of items in any attempt of a `forEach`. */
export const maxItemCountUsage = "count"

/**
 * This entry exists if a `forEach` read its item list more than once. The `forEach` may then have seen more distinct
 * items than `maxItemCountUsage` says.
 */
export const itemsRereadUsage = "reread"

/** Names the entry that holds when a process noticed a crash in the state, in epoch milliseconds. */
export const crashUsage = "crashed"

/** Counts the `forEach` items that share a name. That name follows the prefix. */
export const duplicateItemPrefix = "equal."

/** Prefix of a metadata entry: an operator's retry with `repeat` has asked to replace the ended child whose id follows. */
export const replacedChildPrefix = "replaced "

/**
 * Prefix of the metadata entries in which a parent records what its in-memory children did, since those children have
 * no journal. It is followed by a JSON array that starts with one of `childFactKinds`.
 */
export const childFactPrefix = "callee "

export const childFactKinds = {
  /** The sequence number that one of the child's states used in its idempotency keys. */
  visit: "visit",
  /** The child was called with this input. */
  input: "input",
  /** Whether a signal handler or the deadline handler was the first to use a wait state's idempotency key. */
  holder: "holder",
  /** An idempotency key or child id that must not be reused, because the step was undone or the child failed. */
  ended: "ended",
  /** A branch or handler used its idempotency key, so it may have side effects even in a partly undone state. */
  piece: "piece",
  /** Hash of an item in one of the child's `forEach` states. */
  item: "item"
} as const

// Names of the entries of a work record, which let branches and compensations resume when a
// run is reloaded.

/**
 * A branch can record its work's failure, its progress through a retry schedule, its timeout's deadline, and when it
 * ended without a stored result.
 */
export const branchRecordKinds = { work: "work", retry: "retry", timeout: "timeout", ended: "ended" } as const

/**
 * Names a branch's progress record, such as `retry 1 flight`. `layer` is 0 for the branch's work, 1 for its innermost
 * policy, and so on. A retry or timeout therefore loses its progress if a deploy changes its position.
 */
export const branchRecord = (branch: string, kind: keyof typeof branchRecordKinds, layer: number): string =>
  `${branchRecordKinds[kind]} ${layer} ${branch}`

export const isBranchWorkRecord = (name: string): boolean => name.startsWith(`${branchRecordKinds.work} `)

const branchOfRecord = (name: string, kind: string): string | undefined =>
  name.startsWith(`${kind} `) ? name.split(" ").slice(2).join(" ") : undefined

/** Returns the branch whose timeout a record holds, or `undefined` for any other record. */
export const branchOfTimeoutRecord = (name: string): string | undefined =>
  branchOfRecord(name, branchRecordKinds.timeout)

/** Names the record for a branch that lost its join and is being undone. */
export const losingBranchRecord = (branch: string): string => `loser ${branch}`

/**
 * Names a checkpoint record: a branch is undoing a failed attempt, and the join is still undecided. If the run is
 * reloaded after the join's deadline, the branch then fails instead of running again.
 */
export const undoingBranchRecord = (branch: string): string => `late ${branch}`

/** Names the record of the rollback's time limit. It is also the prefix of every `compensationRecord`. */
export const rollbackRecord = "undo"

export const compensationRecord = (idempotencyKey: string): string => `${rollbackRecord} ${idempotencyKey}`

export const stateWorkRecord = (frameDepth: number): string => `state ${frameDepth}`

/** Names the failure that a state's retry or catch at `layer` is handling. */
export const statePolicyRecord = (layer: number): string => `state policy ${layer}`

/** Returns `undefined` unless `name` is a failure that a policy of a state or a branch is handling. */
export const parsePolicyRecord = (
  name: string
): { readonly layer: number; readonly branch: string | undefined } | undefined => {
  const [, layer, branch] = /^(?:state policy|work) ([1-9]\d*)(?: (.*))?$/s.exec(name) ?? []
  return layer === undefined ? undefined : { layer: Number(layer), branch }
}

/** Names the failure of the signal or timer handler `call` that the catch at `layer` is handling. */
export const handlerCatchRecord = (layer: number, call: string): string => `handler ${layer} ${call}`

export const parseHandlerCatchRecord = (
  name: string
): { readonly layer: number; readonly call: string } | undefined => {
  const [, layer, call] = /^handler (\d+) (.*)$/s.exec(name) ?? []
  return call === undefined ? undefined : { layer: Number(layer), call }
}

export const isStateWorkRecord = (name: string): boolean => name.startsWith("state ")

export const guardAttemptRecord = (branch: string | undefined, frameDepth: number, n: number): string =>
  `start ${n} ${frameDepth} guard${branch === undefined ? "" : ` ${branch}`}`

/**
 * Names the record which says that a state's work is being undone, because a signal or timer handler ended the state.
 */
export const preemptedWorkRecord = "overtaken"

/** Names the record which says that the handler of the request with this number has ended the state. */
export const preemptingRequestRecord = (number: number): string => `${preemptedWorkRecord} ${number}`
