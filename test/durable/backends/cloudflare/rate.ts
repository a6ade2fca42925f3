/** A Worker whose runs share a rate limit. */
import { Clock, Effect, Schema } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import * as Guard from "sluice/guard"
import { open, toPromise } from "sluice/promise"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"

const scanOf = (isDurable: boolean) => {
  class Scan extends declare("Scan", isDurable)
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
  return { Scan, scan: Scan.implement({ Read }) }
}

const { Scan, scan } = scanOf(true)

const guards = Guard.layer()
const limited = Guard.rateLimiter({ key: "model", limit: 1, window: 300, onExceeded: "delay" })(Clock.currentTimeMillis)

export class Scans extends ObjectJournal.make(() => Durable.layer(scan)) {}

export default {
  fetch: async ({ url }: Request, { SCANS }: { SCANS: Parameters<typeof ObjectJournal.layer>[0] }) => {
    if (url.endsWith("/limiter"))
      return Response.json(await toPromise(Effect.replicateEffect(limited, 3), { provide: [guards] }))
    if (url.endsWith("/memory")) {
      const { Scan, scan } = scanOf(false)
      const running = Effect.provide(Scan.run(undefined), inMemoryLayer(scan))
      return Response.json((await toPromise(running)).payload)
    }
    await using scans = await open.client(Scan, { journal: ObjectJournal.layer(SCANS, "all") })
    const since = Date.now()
    const ends = await Promise.all([1, 2].map(async () => scans.wait(await scans.start(undefined))))
    return Response.json(ends.flatMap(({ payload }) => payload.map((at) => at - since)))
  }
}
