import { Redacted, Schema } from "effect"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"

class Draft extends Workflow.durable("Draft", { timeout: "1 day" })
  .store({ title: Schema.String, body: Schema.Struct({ text: Schema.String, pin: Schema.Redacted(Schema.String) }) })
  .state("Write", Schema.Int, ["File"])
  .state("File", Schema.Void, ["Done"])
  .exit("Done")
  .start("Write") {}

const draft = Draft.implement(
  {
    Write: async ({ payload, store, to }) => {
      await store.set("title", "Short")
      await store.set("body", { text: `${"x".repeat(payload)} <i>the end`, pin: Redacted.make("hidden-pin") })
      return to.File()
    },
    File: ({ to }) => to.Done()
  },
  { policy: (state) => state.guard((work) => work), except: ["File"] }
)

const show = async (path: string, length = 0): Promise<string> => {
  await using drafts = await open(draft, { journal: MemoryJournal.layer, logger: false })
  await drafts.wait(await drafts.start(length, { id: "d" }))
  return await (
    await drafts.handler({ page: "/runs", authorize: () => true })(new Request(`http://localhost/runs/Draft${path}`))
  ).text()
}

it("a long store value unfolds, escaped and without its secrets", async () => {
  const page = await show("/d", 500)
  expect(page).toMatch(/<summary><b>body<\/b>[^<]*…<\/summary><pre[^<]*the end/)
  expect(page).toContain("<p><b>title</b>")
  expect(page).not.toContain("hidden-pin")
})

it("a very long store value is a download, so that the page stays small", async () => {
  const page = await show("/d", 100_000)
  expect(page).not.toContain("the end")
  expect(page).toContain('href="/runs/Draft/d/store?key=body"')
  expect(JSON.parse(await show("/d/store?key=body", 100_000))).toEqual({
    text: expect.stringContaining("the end"),
    pin: "<redacted>"
  })
  expect(await show("/d/store?key=constructor")).toContain("no value for this store key")
})

it.each([5, 100])(
  "markup and control characters stay text, and download exactly (repeated %i times)",
  async (times) => {
    const key = `<i>a&b=c#d?"é"</i>`
    const text = `</pre></details><img src=x>"'&\u001b[31m\u009b\u202e\u2028😀`.repeat(times)
    class Note extends Workflow.durable("Note", { timeout: "1 day" })
      .store({ [key]: Schema.String })
      .state("Write", Schema.Void, ["Done"])
      .exit("Done")
      .start("Write") {}
    const note = Note.implement({
      Write: async ({ store, to }) => {
        await store.set(key, text)
        return to.Done()
      }
    })
    await using notes = await open(note, { journal: MemoryJournal.layer, logger: false })
    await notes.wait(await notes.start(undefined, { id: "n" }))
    const get = (path: string) =>
      notes.handler({ page: "/runs", authorize: () => true })(new Request(`http://localhost${path}`))

    const page = await (await get("/runs/Note/n")).text()
    expect(page).toMatch(/<pre[^<]*img src=x/)
    for (const raw of ["<img src=x", "<i>a", ..."\u001b\u009b\u202e\u2028"]) expect(page).not.toContain(raw)
    const [, download] = /href="([^"]*\/store\?[^"]*)"/.exec(page)!
    expect(await (await get(download!)).json()).toBe(text)
  }
)

it("a workflow's limits include a guard of the shared policy", async () => {
  expect(await show("")).toContain("<dt>Every state except File</dt><dd>a guard</dd>")
})
