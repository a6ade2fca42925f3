/** How the dashboard shows runs that are blocked, paused or queued. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { afterAll, expect, it } from "vitest"

class SupplierDown extends Schema.TaggedError<SupplierDown>()("SupplierDown", { message: Schema.String }) {}

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .tag("desk", Schema.String, { concurrency: 1 })
  .signal("Approval")
  .failure(SupplierDown)
  .state("Book", Schema.String, ["Approve"])
  .state("Approve", Schema.Void, ["Booked"])
  .exit("Booked")
  .start("Book") {}

const message = "no answer from the hotel's booking system"
const trip = Trip.implement({
  Book: ({ payload, to }) => (payload === "good" ? to.Approve() : Effect.fail(new SupplierDown({ message }))),
  Approve: Trip.wait("Approve", { Approval: ({ to }) => to.Booked() })
})

const trips = await open(trip, { journal: MemoryJournal.layer, logger: false, tags: ({ input }) => ({ desk: input }) })
afterAll(() => trips.close())
const reaches = (id: string, status: string) =>
  expect.poll(async () => (await trips.get(id)).status, { timeout: 30_000, interval: 5 }).toBe(status)
for (const id of ["a", "b", "c", "good"]) await trips.start(id, { id })
await trips.start("a", { id: "behind" })

const handler = trips.handler({ page: "/runs", authorize: () => true })
const get = async (path: string) =>
  (await (await handler(new Request(`http://localhost/runs${path}`))).text()).replaceAll("&#39;", "'")
const wordsOf = (markup: string) => markup.replace(/(<[^>]*>|\s)+/g, " ")
const sectionOf = (page: string, id: string) => new RegExp(`id="${id}".*?</section>`, "s").exec(page)![0]

it("a blocked run's page shows the error first, followed by the actions, steps, diagram and timeline", async () => {
  await reaches("a", "blocked")
  const page = await get("/Trip/a")
  expect(wordsOf(page)).toContain(
    `Blocked in Book ( &#60; 1 min ) Error state 'Book' has failed: SupplierDown: ${message} Actions`
  )
  expect(sectionOf(page, "next")).not.toContain(message)
  const headings = [...page.matchAll(/<h2 id="\w+-title">(\w+)<\/h2>/g)].map(([, title]) => title)
  expect(headings).toEqual(["Error", "Actions", "Steps", "Diagram", "Timeline", "Details"])
})

it.each([
  ["a", "blocked", "Book"],
  ["behind", "queued", "Book"],
  ["good", "paused", "Approve"]
] as const)(
  "the dashboard's diagram and timeline show that a run is blocked, queued or paused (run: '%s', which is %s)",
  async (id, status, state) => {
    if (status === "paused") await trips.wait(id, { until: state }).then(() => trips.pause(id))
    await reaches(id, status)
    const page = await get(`/Trip/${id}`)
    const [diagram, timeline] = [sectionOf(page, "diagram"), sectionOf(page, "timeline")]
    expect(diagram).toContain(`, ${status}</text>`)
    expect(diagram).not.toContain("running")
    expect(diagram.includes('class="node current blocked"')).toBe(status === "blocked")
    expect(wordsOf(timeline)).toContain(`${status} in ${state}`)
    expect(timeline).toContain('class="waited"')
  }
)

it("the list of blocked runs shows each full error message and hides empty columns", async () => {
  await reaches("b", "blocked")
  const list = wordsOf(sectionOf(await get("?status=blocked"), "runs"))
  expect(list).toContain("Run Workflow Status Tags Started ")
  expect(list).not.toContain("Continues")
  expect(list).toContain(`Blocked in Book SupplierDown: ${message}`)
})

it("a workflow's page counts the blocked runs in each state and links to them", async () => {
  for (const id of ["a", "b", "c"]) await reaches(id, "blocked")
  const page = await get("/Trip")
  expect(sectionOf(page, "diagram")).toMatch(/class="node current blocked">\s*<title>Book<.*?>4 runs, 3 blocked</s)
  expect(sectionOf(page, "states")).toMatch(/state=Book&#38;status=blocked">3 blocked</)
  await trips.cancel("behind")
  await reaches("behind", "cancelled")
  expect(sectionOf(await get("/Trip"), "diagram")).toContain(">3 blocked<")
})
