/**
 * Checks that `PostgresJournal.layer` requires a `PgClient` unless its options have a `url`, even in generic code or as
 * a callback.
 */
import type { PgClient } from "@effect/sql-pg/PgClient"
import { type Layer, Schema } from "effect"
import { Workflow } from "sluice"
import { layer } from "sluice/durable/postgres"
import { open, work } from "sluice/promise"
import type { PostgresOptions } from "sluice/types"
import { expectError, expectType } from "tsd"

/** Extracts the services that a Layer requires. The array lets `expectType` check for `never` too. */
declare const requirementsOf: <R>(layer: Layer.Layer<never, unknown, R>) => ReadonlyArray<R>
declare const mayHaveUrl: { readonly schema: string; readonly url?: string }

const withOptions = <O extends PostgresOptions>(options: O) => layer(options)
const withUrl = <O extends { readonly url: string }>(options: O) => layer(options)

expectType<ReadonlyArray<PgClient>>(requirementsOf(layer()))
expectType<ReadonlyArray<PgClient>>(requirementsOf(layer(mayHaveUrl)))
expectType<ReadonlyArray<PgClient>>(requirementsOf(withOptions({ schema: "shop" })))
expectType<ReadonlyArray<PgClient>>(requirementsOf([{ schema: "shop" }].map(layer)[0]!))
expectType<ReadonlyArray<never>>(requirementsOf(layer({ url: "postgres://db.example.com/shop" })))
expectType<ReadonlyArray<never>>(requirementsOf(withUrl({ url: "postgres://db.example.com/shop" })))

// Every option accepts a plain value, so users of `open` and `work` do not need to import Effect.
class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .state("Do", Schema.String, ["Done"])
  .exit("Done")
  .start("Do") {}
const job = Job.implement({ Do: ({ to }) => to.Done() })
declare const url: string | undefined
declare const pem: string | undefined
const codec = { encode: (text: string) => text, decode: (text: string) => text }

await open(job, { journal: layer({ url, schema: "shop", lease: "30 seconds", sessions: false, codec }) })
await work(job, { journal: layer({ url, schema: "shop", lease: 30_000, sessions: true, codec: [codec, codec] }) })
await open(job, { journal: layer({ url, ssl: { ca: pem, cert: pem, key: pem }, maxConnections: 2 }) })
await work(job, { journal: layer({ url, ssl: { rejectUnauthorized: false }, maxConnections: 2 }) })
await open.client(Job, { journal: layer({ url, ssl: true, maxConnections: undefined }) })

// Rejects a `maxConnections` that is not a number, or that comes without a `url`.
expectError(layer({ url, maxConnections: "2" }))
expectError(layer({ maxConnections: 2 }))
