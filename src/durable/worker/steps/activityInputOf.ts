/** Finds the input of an activity in a durable run: the one that its step has stored, or else a new one to store. */
import type { ActivityInput } from "../../../core/engine/model/work.ts"
import type { Named } from "../../../core/engine/names/idempotencyKeys.ts"
import type { AnyFunction } from "../../../core/types/Result.ts"
import { type InputSources, restoreInput, storedInputOf } from "../../encoding/storedInputs.ts"
import { UnstorableValue, ValueWriter } from "../../encoding/storedValues.ts"
import { parseCheckpoint } from "../../journal/checkpointData.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"

export const activityInputOf = (owned: OwnedRun, { name }: Named, compute: AnyFunction): ActivityInput => {
  const { host, run, values } = owned
  const { version } = host.code.graph
  const sources = (): InputSources => {
    const copies = values.forHandler()
    return { payload: copies.nextAttempt(), input: copies.input }
  }
  const restored = restoreInput(findStoredInput(owned, name), version, sources)
  if (restored !== undefined) return restored
  const given = sources()
  const writer = new ValueWriter(given, sources, version)
  // The cast is sound because this is the context that the type of `.with` promises.
  const input = compute({ ...given, run: { id: run.id } } as never)
  try {
    return restoreInput(JSON.stringify(writer.write(input)), version, sources)!
  } catch (error) {
    if (!(error instanceof UnstorableValue)) throw error
    throw new TypeError(
      `The input of activity '${name}' in state '${run.state}' cannot be stored for its undo, because it has ${error.message}: let \`.with\` return plain data, or a part of the payload or of the run's input`
    )
  }
}

/** An operator's retry computes the input of unfinished work again, because a deploy may have mended `.with`. */
const findStoredInput = ({ loaded, run, seq }: OwnedRun, branch: string): string | undefined => {
  if (seq !== loaded.visit.seq) return undefined
  const row = loaded.parts.findLast(
    ({ name, state, value }) => name === branch && state === run.state && storedInputOf(value) !== undefined
  )
  const isRefreshed = row?.kind === "unfinished" && parseCheckpoint(loaded.notes).endedAt !== undefined
  return row === undefined || isRefreshed ? undefined : storedInputOf(row.value)
}
