/** A Worker whose steps return results that are too large for a SQLite row. */
import { Effect, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"
import type { ObjectStorage } from "../../../../src/durable/backends/cloudflare/storage.ts"

const scan = "é😀".repeat(1_500_000)
const refunds: Array<boolean> = []
const refund = (value: string) => Effect.sync(() => void refunds.push(value === scan))

class Scan extends Workflow.durable("Scan", { timeout: Infinity })
  .state("Choose", Schema.String, ["Whole", "Pages"])
  .state("Whole", Schema.Void, ["Refused"])
  .state("Pages", Schema.Void, ["Refused"])
  .exit("Refused", Schema.String, { rollback: true })
  .failure(CompensationFailed)
  .start("Choose") {}

const scanning = Scan.implement({
  Choose: ({ payload, to }) => (payload === "branch" ? to.Pages() : to.Whole()),
  Whole: Scan.task("Whole", ({ to }) => to.Refused(scan)).undo(({ result }) => result && refund(result.payload)),
  Pages: Scan.split("Pages", { page: () => Effect.succeed(scan) })
    .journal({ page: Schema.String })
    .undo({ page: ({ result }) => result && refund(result) })
    .join(Join.all, ({ to }) => to.Refused(""))
})

export class Scans extends ObjectJournal.make((_, { id }) =>
  Durable.layer(scanning, { payloadLimit: id.name === "raised" ? 10_000_000 : undefined })
) {
  pieces() {
    const { sql } = this.ctx.storage as unknown as ObjectStorage
    return sql.exec("select 1 from sluice_long").toArray().length
  }
}

export default {
  fetch: async (request: Request, { SCANS }: { SCANS: { getByName(name: string): { pieces(): Promise<number> } } }) => {
    const name = new URL(request.url).pathname.slice(1)
    await using scans = await open.client(Scan, { journal: ObjectJournal.layer(SCANS, name) })
    const id = await scans.start(name)
    const end = await scans.wait(id, { unlessBlocked: true }).then(({ _tag }) => _tag, String)
    if (end !== "Refused") await scans.cancel(id).then(() => scans.wait(id).catch(() => {}))
    return Response.json({ end, refunds: refunds.splice(0), pieces: await SCANS.getByName(name).pieces() })
  }
}
