/** A Worker that runs the `test/laws` scenarios listed in a request, in an empty Durable Object. */
import type { ObjectStorage } from "../../../../src/durable/backends/cloudflare/storage.ts"
import type { Cell } from "../../../laws/cells.ts"
import { check, describeFault, type Options } from "../../../laws/check.ts"
import { current } from "./lawsJournals.ts"

export interface Job extends Pick<Options, "moments" | "seed"> {
  readonly cells: ReadonlyArray<Cell>
}

export interface Report {
  readonly faults: ReadonlyArray<string>
  readonly plays: number
  readonly missed: number
  /** Number of runs in the tables of the object. */
  readonly runs: number
}

export class Table {
  private readonly storage: ObjectStorage

  constructor({ storage }: { readonly storage: ObjectStorage }) {
    this.storage = storage
  }

  async fetch(request: Request): Promise<Response> {
    const { cells, ...options }: Job = await request.json()
    current.storage = this.storage
    const { faults, missed, plays } = await check("SQLite", cells, options)
    const runs = Number(this.storage.sql.exec("select count(*) as n from sluice_run").toArray()[0]!.n)
    return Response.json({ faults: faults.map(describeFault), missed, plays, runs } satisfies Report)
  }
}

export default {
  fetch: (request: Request, env: { readonly TABLES: { getByName(name: string): Table } }) =>
    env.TABLES.getByName(crypto.randomUUID()).fetch(request)
}
