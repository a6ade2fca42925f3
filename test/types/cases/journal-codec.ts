/** Rejects a journal codec that lacks one of its functions. */
import type { PostgresOptions, SqliteOptions } from "sluice/types"

const same = (text: string) => text

export const noDecode: SqliteOptions = { filename: "shop.db", codec: { encode: same } } // expect: "'decode' is missing"
export const noEncode: PostgresOptions = { codec: { decode: same } } // expect: "'encode' is missing"
export const inAList: PostgresOptions = { codec: [{ encode: same }] } // expect: "'decode' is missing"
