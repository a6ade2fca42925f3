import { Effect, type Layer, Logger } from "effect"
import * as Durable from "sluice/durable"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { service } from "./names/service.ts"

const withoutNewNumber = (request: string, lastMessage: number): string =>
  request.replace(/signal\/(\d+)/, (stored, n) => (Number(n) > lastMessage ? "signal/new" : stored))

export const quietly = Effect.provide(Logger.layer([]))

/** A call of `work` may return just as the end of a child makes its parent due. */
export const workUntilIdle = <A, E, R>(live: Layer.Layer<A, E, R>) =>
  Durable.work(live).pipe(
    Effect.repeat({ times: 10, while: (next) => next !== undefined && next.epochMilliseconds <= Date.now() }),
    Effect.asVoid
  )

/**
 * Continues the stored runs, and describes the end of each, followed by its requests. `~` stands for exactly the text with which the
 * keys of that run have begun before. The messages after the stored `lastMessage` have other numbers in a server than in a file, and so
 * appear as `new`.
 */
export const continuedBy = <E, R>(resume: Effect.Effect<void, E, R>, lastMessage = 16) =>
  Effect.gen(function* () {
    const journal = yield* Journal
    const all = journal.list({}, undefined, 1000)
    const parents = (yield* all).filter(({ id }) => !id.includes("/")).toSorted((a, b) => (a.id < b.id ? -1 : 1))
    yield* resume
    const lines: Array<string> = []
    for (const { id, origin, workflow } of parents) {
      const { status, visit } = (yield* journal.find(workflow, id))!
      const own = service.requests.filter((request) => request.startsWith(`${id}/`))
      lines.push(`${id.slice(0, 30)}: ${status} at ${visit.place} ${visit.payload}`)
      lines.push(...own.map((request) => `  ${withoutNewNumber(request.replaceAll(origin!, "~"), lastMessage)}`).sort())
    }
    return lines
  }).pipe(quietly)
