/** Notices a run that collects data in its payload. Each step stores its payload whole, so the space grows with the square of the steps. */
import { Function } from "effect"
import type { Run } from "../../core/engine/model.ts"
import type { Codecs } from "./codecs.ts"

/** Length from which payloads are watched, unless `payloadLimit` is small. */
const large = 32 * 1024

/** Number of times that the payload of a state has to grow, without shrinking in between. */
const often = 10

/** Largest number of payloads that are watched. The end of a run is not reported here. */
const mostWatched = 10_000

/** The large payloads of one workflow. */
export class GrowingPayloads {
  /** By state and run; `undefined` after the warning. */
  private watched: Map<string, { readonly length: number; readonly times: number }> | undefined = new Map()

  /** Notes the next payload of a run. Returns a warning, at most once. */
  note(run: Run, state: string, { length }: string, limit: number): string | undefined {
    const { watched } = this
    if (watched === undefined || length < Math.min(large, limit / 4)) return undefined
    const name = JSON.stringify([state, run.id])
    const last = watched.get(name)
    if (last === undefined && watched.size === mostWatched) watched.clear()
    const times = last === undefined || length < last.length ? 0 : last.times + (length > last.length ? 1 : 0)
    watched.set(name, { length, times })
    if (times < often) return undefined
    this.watched = undefined
    return `The payload of state '${state}' keeps growing in run '${run.id}' of workflow '${run.workflow}', and has ${Math.ceil(length / 1000)} kB. Each step stores it whole, and the run fails at \`payloadLimit\`. Keep a growing list in the store, where \`store.append\` writes only the new items`
  }
}

/** The codecs stand for their definition. They outlive a worker, of which each call of `work` has its own. */
export const growingPayloadsOf: (codecs: Codecs) => GrowingPayloads = Function.memoize(
  (_: Codecs) => new GrowingPayloads()
)
