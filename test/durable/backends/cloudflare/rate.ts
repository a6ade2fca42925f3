/** A Worker whose runs share a rate limit. */
import { Clock, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import * as Guard from "sluice/guard"
import { open, toPromise } from "sluice/promise"

class Scan extends Workflow.durable("Scan", { timeout: Infinity })
  .state("Read", Schema.Void, ["Done"])
  .exit("Done", Schema.Array(Schema.Int))
  .start("Read") {}

const Read = Scan.forEach(
  "Read",
  () => [1, 2, 3],
  () => Clock.currentTimeMillis
)
  .policy((page) => page.guard(Guard.sharedRate("model", () => ({ limits: { calls: { limit: 1, window: 300 } } }))))
  .journal(Schema.Int)
  .join(Join.all, ({ results, to }) => to.Done(results))

export class Scans extends ObjectJournal.make(() => Durable.layer(Scan.implement({ Read }))) {}

export default {
  fetch: async ({ url }: Request, { SCANS }: { SCANS: Parameters<typeof ObjectJournal.layer>[0] }) => {
    if (url.endsWith("/memory"))
      return Response.json((await toPromise(Scan.implement({ Read }).run(undefined))).payload)
    await using scans = await open.client(Scan, { journal: ObjectJournal.layer(SCANS, "all") })
    const since = Date.now()
    const ends = await Promise.all([1, 2].map(async () => scans.wait(await scans.start(undefined))))
    return Response.json(ends.flatMap(({ payload }) => payload.map((at) => at - since)))
  }
}
