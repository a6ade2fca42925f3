/** A Worker with a run whose data is just below the size limits. */
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"
import { Archive, archive, prose } from "../sizes.ts"

export class Archives extends ObjectJournal.make(() => Durable.layer(archive)) {}

export default {
  fetch: async (request: Request, { ARCHIVES }: { ARCHIVES: { getByName(name: string): object } }) => {
    await using archives = await open.client(Archive, { journal: ObjectJournal.layer(ARCHIVES, "all") })
    if (request.url.endsWith("/fill")) {
      await archives.start("line", { id: "small" })
      await archives.start(prose, { id: "large" })
      for (let n = 0; n < 16; n++) await archives.signal("large", { signal: "Add", payload: n === 0 ? 15 : 0 })
      return Response.json("filled")
    }
    await archives.signal("large", { signal: "Close" })
    const { payload: copies } = await archives.wait("large")
    // The restart may have cut the first handler off, whose events are then discarded and emitted again.
    const entries = await Array.fromAsync(archives.stream("large"))
    const kept = new Set(entries.flatMap((entry) => (entry._tag === "Kept" ? [entry.group] : [])))
    const events = entries.filter(
      (entry) => "payload" in entry && entry.payload === prose && kept.has(entry.group)
    ).length
    const lines = (await archives.get("large")).store.lines?.filter((line) => line === prose).length
    return Response.json({ copies, events, lines, runs: (await archives.list()).length })
  }
}
