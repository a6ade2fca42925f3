/** A Worker whose object has a stream of 40 MB, and a list of 8 MB. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"

const Picture = Schema.Struct({ n: Schema.Int, data: Schema.String })
const picture = (n: number, length: number) => ({ n, data: `🙂${"x".repeat(length)}` })

class Album extends Workflow.durable("Album", { timeout: Infinity })
  .store({ previews: Schema.Array(Picture) }, { previews: [] })
  .event("Picture", Picture, { keep: "all" })
  .state("Draw", Schema.Int, ["Draw", "Done"])
  .exit("Done")
  .start("Draw") {}

const album = Album.implement({
  *Draw({ emit, payload: n, store, to }) {
    yield* Effect.all([emit.Picture(picture(n, 1_000_000)), store.append("previews", picture(n, 200_000))])
    return n < 39 ? to.Draw(n + 1) : to.Done()
  }
})

export class Albums extends ObjectJournal.make(() => Durable.layer(album)) {}

export default {
  fetch: async (_: Request, env: { readonly ALBUMS: { getByName(name: string): unknown } }) => {
    const albums = await open.client(Album, { journal: ObjectJournal.layer(env.ALBUMS, "acme") })
    await albums.wait(await albums.start(0, { id: "a" }))
    await albums.fork("a", { from: 38, id: "fork", repeat: true })
    await albums.wait("fork")
    const listed = (await albums.list()).map(({ store }) => store.previews?.map(({ n }) => n))
    const streamed: Array<number> = []
    for await (const entry of albums.stream("a"))
      if (entry._tag === "Emitted" && entry.event === "Picture") streamed.push(entry.payload.n)
    return Response.json({ listed, streamed })
  }
}
