/** What a workload can ask of an interface. Each workload is written once, against this. */
import { Effect } from "effect"
import type { RunStatus } from "sluice/durable"
import type { Cart, Line } from "../order.ts"

type Call<A> = Effect.Effect<A, unknown>

export interface Filter {
  readonly status?: RunStatus
  readonly tags?: { readonly customer: string }
}

export interface Driver {
  readonly start: (cart: Cart) => Call<string>
  /** Returns the reply, if the signal has one. */
  readonly signal: (id: string, signal: "Add" | "Price" | "Go", line: Line) => Call<unknown>
  /** Returns the payload of the run's exit. */
  readonly wait: (id: string) => Call<number>
  /** Returns the ids of all matching runs, reading one page after another. */
  readonly list: (filter: Filter) => Call<ReadonlyArray<string>>
  /** Returns the number of the run's steps. */
  readonly history: (id: string) => Call<number>
  /** Reads the run's stream to its end, and returns the number of events. */
  readonly stream: (id: string) => Call<number>
  /** Applies a command to all runs that have this status. */
  readonly bulk: (command: "cancel" | "retry", status: RunStatus) => Call<unknown>
}

export const pageSize = 25

/** Reads pages until one is not full. `read` gets the last item so far. */
export const readPages = <A>(read: (last: A | undefined) => Call<ReadonlyArray<A>>) =>
  Effect.gen(function* () {
    const items: Array<A> = []
    for (let length = 0; items.length === length; length += pageSize) items.push(...(yield* read(items.at(-1))))
    return items
  })

export const idsOf = Effect.map((runs: ReadonlyArray<{ readonly id: string }>) => runs.map(({ id }) => id))

/** Only the CLI has bulk commands. Everywhere else, a program lists the runs and changes each. */
export const bulkByListing =
  (list: Driver["list"], apply: (command: "cancel" | "retry", id: string) => Call<unknown>): Driver["bulk"] =>
  (command, status) =>
    Effect.flatMap(list({ status }), (ids) => Effect.forEach(ids, (id) => apply(command, id), { concurrency: 50 }))
