/**
 * Helpers for tests that need complete applications with durable runs in PostgreSQL, and a mock of the external service
 * that their steps call.
 */

import { PgClient } from "@effect/sql-pg"
import { Effect, Latch, Layer, Logger, Redacted, Schedule, Schema } from "effect"
import type { SqlClient } from "effect/sql/SqlClient"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import type { PostgresOptions } from "sluice/types"
import { connect, until } from "../postgres.ts"

/** The payload begins as the id. Each state adds to it, so data of another run shows in the outcome. */
export class Parcel extends Workflow.durable("Parcel", { timeout: Infinity })
  .signal("Go", Schema.String)
  .state("Pack", Schema.String, ["Wrap"])
  .state("Wrap", Schema.String, ["Await"])
  .state("Await", Schema.String, ["Send"])
  .state("Send", Schema.String, ["Sent"])
  .exit("Sent", Schema.String)
  .start("Pack") {}

export const outcomeOf = (id: string): string => `${id}, box of ${id}, label of ${id}, go ${id}`

/**
 * A mock external service. It records each step that calls it, and can hold steps until they are released. Steps have
 * names such as `pack o-1`.
 */
export class Partner {
  private readonly keys = new Map<string, ReadonlyArray<string>>()
  private readonly gates = new Map<string, Latch.Latch>()

  readonly parcel = Parcel.implement({
    Pack: ({ payload, run, to }) => Effect.as(this.ask("pack", run), to.Wrap(payload)),
    Wrap: Parcel.split("Wrap", {
      box: ({ run }) => Effect.as(this.ask("box", run), `box of ${run.id}`),
      label: ({ run }) => Effect.as(this.ask("label", run), `label of ${run.id}`)
    })
      .journal({ box: Schema.String, label: Schema.String })
      .join(Join.all, ({ payload, results: { box, label }, to }) => to.Await(`${payload}, ${box}, ${label}`)),
    Await: Parcel.wait("Await", { Go: ({ payload, signal, to }) => to.Send(`${payload}, ${signal}`) }),
    Send: ({ payload, run, to }) => Effect.as(this.ask("send", run), to.Sent(payload))
  })

  ask(what: string, run: { readonly id: string; readonly idempotencyKey: string }): Effect.Effect<void> {
    return Effect.suspend(() => {
      const step = `${what} ${run.id}`
      this.keys.set(step, [...(this.keys.get(step) ?? []), run.idempotencyKey])
      return this.gates.get(step)?.await ?? Effect.void
    })
  }

  hold(...steps: ReadonlyArray<string>): void {
    for (const step of steps) this.gates.set(step, Latch.makeUnsafe())
  }

  release(...steps: ReadonlyArray<string>): void {
    for (const step of steps) this.gates.get(step)!.openUnsafe()
  }

  releaseAll(): void {
    this.release(...this.gates.keys())
  }

  keysOf(step: string): ReadonlySet<string> {
    return new Set(this.keys.get(step))
  }

  count(step: string): number {
    return this.keys.get(step)?.length ?? 0
  }

  /** Waits until each of the steps has begun. */
  begun(...steps: ReadonlyArray<string>) {
    return eventually(() => steps.every((step) => this.count(step) > 0))
  }

  get repeated(): ReadonlyArray<string> {
    return [...this.keys.keys()].filter((step) => this.count(step) > 1).sort()
  }

  /** Steps that used more than one idempotency key, or the key of another step. */
  get withWrongKeys(): ReadonlyArray<string> {
    const all = [...this.keys]
    const isShared = (step: string, key: string) => all.some(([other, keys]) => other !== step && keys.includes(key))
    return all.flatMap(([step, keys]) => (new Set(keys).size > 1 || isShared(step, keys[0]!) ? step : []))
  }
}

export const eventually = (holds: () => boolean) => until(Effect.sync(holds), Boolean)

/** Starts something that ends with the scope. */
export const started = <A extends { readonly end: () => Promise<void> }>(start: () => Promise<A>) =>
  Effect.acquireRelease(Effect.promise(start), ({ end }) => Effect.promise(end))

/** Executes statements on a connection of their own, and returns the rows of the last one. */
export const query = <Row extends object>(url: string, ...statements: ReadonlyArray<string>) =>
  Effect.flatMap(connect(url), (sql) => Effect.forEach(statements, (text) => sql.unsafe<Row>(text).unprepared)).pipe(
    Effect.map((results) => results.at(-1)!),
    Effect.scoped
  )

/** Starts an application with its own connections and log, which ends with the scope. */
export const program = <A, E>(
  layer: Layer.Layer<A, E, Durable.Journal | PgClient.PgClient | SqlClient>,
  url: string,
  { prepare, ...options }: PostgresOptions & Pick<PgClient.PgClientConfig, "prepare"> = {}
) =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const logger = Logger.layer([Logger.make(({ logLevel, message }) => log.push(`${logLevel}: ${message}`))])
    const services = yield* layer.pipe(
      Layer.provideMerge(PostgresJournal.layer(options)),
      Layer.provideMerge(PgClient.layer({ url: Redacted.make(url), prepare })),
      Layer.provideMerge(logger),
      Layer.fresh,
      Layer.build
    )
    return {
      log,
      problems: () => log.filter((line) => !line.startsWith("Info")),
      run: <B, F>(effect: Effect.Effect<B, F, A | PgClient.PgClient | SqlClient>) => Effect.provide(effect, services)
    }
  })

export const worker = (partner: Partner, url: string, options?: PostgresOptions) =>
  program(Durable.layer(partner.parcel, { shutdownTimeout: 0 }), url, options)

/** An application that only starts runs, sends signals and waits for outcomes. */
export const client = (url: string, options?: PostgresOptions) => program(Durable.client(Parcel), url, options)

/** Retries a call for up to a minute while the journal is unavailable. */
export const insist = <A, E extends { readonly _tag: string }, R>(call: Effect.Effect<A, E, R>) =>
  Effect.retry(call, { schedule: Schedule.spaced(50), while: ({ _tag }) => _tag === "JournalUnavailable" }).pipe(
    Effect.timeout("1 minute")
  )

export const start = (id: string) => Durable.start(Parcel, id, { id })

export const go = (id: string) => Durable.signal(Parcel, id, { signal: "Go", payload: `go ${id}`, id: "go" })

export const outcome = (id: string) => Effect.map(Durable.wait(Parcel, id), ({ payload }) => payload)

export const parked = (id: string) => until(Durable.get(Parcel, id), ({ status }) => status === "waiting")

export const idsOf = (kind: string, length: number): ReadonlyArray<string> =>
  Array.from({ length }, (_, n) => `${kind}-${n}`)
