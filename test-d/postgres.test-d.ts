/** `PostgresJournal.layer` needs a client unless its options have a `url`, also in generic code and as a callback. */
import type { PgClient } from "@effect/sql-pg/PgClient"
import type { Layer } from "effect"
import { layer } from "sluice/durable/postgres"
import type { PostgresOptions } from "sluice/types"
import { expectType } from "tsd"

declare const needsOf: <R>(layer: Layer.Layer<never, unknown, R>) => ReadonlyArray<R>
declare const mayHaveUrl: { readonly schema: string; readonly url?: string }

const withOptions = <O extends PostgresOptions>(options: O) => layer(options)
const withUrl = <O extends { readonly url: string }>(options: O) => layer(options)

expectType<ReadonlyArray<PgClient>>(needsOf(layer()))
expectType<ReadonlyArray<PgClient>>(needsOf(layer(mayHaveUrl)))
expectType<ReadonlyArray<PgClient>>(needsOf(withOptions({ schema: "shop" })))
expectType<ReadonlyArray<PgClient>>(needsOf([{ schema: "shop" }].map(layer)[0]!))
expectType<ReadonlyArray<never>>(needsOf(layer({ url: "postgres://db.example.com/shop" })))
expectType<ReadonlyArray<never>>(needsOf(withUrl({ url: "postgres://db.example.com/shop" })))
