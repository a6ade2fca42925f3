/** Plays each row of the manual's table of the runs that count toward a worker's `concurrency`. */
import { readFileSync } from "node:fs"
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import { workersFor } from "../../../../src/durable/worker/Worker.ts"
import { boot } from "../../../support/business.ts"
import {
  type Form,
  forms,
  opaque,
  Parcel,
  playWithCarriers,
  Shipment,
  send,
  start,
  workerOf
} from "../outages/parcels.ts"

const page = readFileSync(new URL("../../../../docs/reference/queues.md", import.meta.url), "utf8")
const table = page.split("### Which runs count")[1]!.split("\n#")[0]!
const rows = [...table.matchAll(/^\| (.*) \| .* \| (Yes|No|Only if you set).* \|$/gm)].map(
  ([, wait, counts]) => [wait!, counts!] as const
)

/** No process executes shipments, so these children never end. */
const call = Parcel.task(
  "Book",
  Workflow.call(Shipment, () => "", { Sent: ({ to }) => to.Sent(), Dropped: ({ to }) => to.Dropped() })
)

const examples: Record<string, ReadonlyArray<Form>> = {
  "A request, or a retry or poll delay under five seconds": [
    () => Parcel.task("Book", () => Effect.never),
    (c) => c.task.retry({ delay: 4000, maxDelay: 4000, times: 99 })
  ],
  "A signal, a timer, or a state's own retry, poll or child": [
    () => Parcel.wait("Book", { Note: send }),
    () => Parcel.task("Book", ({ to }) => to.Sent.after("1 hour")),
    forms["a task"],
    forms["a poll"],
    () => call
  ],
  "A state's retry or poll inside a `.guard`": [forms["a guarded task"], forms["a guarded poll"]],
  "The retries of a split's activities or branches": [forms["an activity"], forms["a branch"]],
  "The retries of items or compensations": [forms["an item"], forms["a compensation"]],
  "A signal in a split, if a branch has a policy or an unstored result": [
    () => Parcel.split("Book", { a: Workflow.signal("Note"), b: () => 1 }).join(Join.all, send),
    () =>
      Parcel.split("Book", { a: Workflow.signal("Note") })
        .policy({ a: (work) => work.timeout("1 day") })
        .join(Join.all, send)
  ],
  "The children of branches or items": [
    () => Parcel.split("Book", { a: Workflow.call(Shipment, () => "") }).join(Join.all, send)
  ],
  "A state's child inside a `.guard`": [() => call.guard(opaque)],
  "Any child of the same workflow": [
    () =>
      Parcel.forEach(
        "Book",
        ({ payload }) => (payload === "leaf" ? [] : ["leaf"]),
        Workflow.call(Parcel, ({ item }) => item)
      ).join(Join.all, ({ to }) => to.Sent.after("1 hour"))
  ],
  "`Guard.sharedRate`": [
    (c) =>
      c.task
        .guard(Guard.sharedRate("carrier", () => ({ limits: { calls: { limit: 1, window: "1 hour" } } })))
        .retry({ times: 1, delay: 1 })
  ]
}

const takenSlots = (form: Form, concurrency: number | undefined) =>
  playWithCarriers(function* ({ carriers }) {
    yield* boot(workerOf(form(carriers), concurrency))
    yield* Effect.andThen(start(), Effect.sleep("10 seconds"))
    expect((yield* Durable.get(Parcel, "p")).status).toMatch(/running|waiting|undoing/)
    const [worker] = workersFor(yield* Durable.Journal, "Parcel")
    return worker!.options.concurrency - worker!.unusedSlots
  })

it("each row of the table has examples", () => expect(rows.map(([wait]) => wait)).toEqual(Object.keys(examples)))

it.live.each(rows)("%s", ([wait, counts]) =>
  Effect.gen(function* () {
    for (const form of examples[wait]!) {
      expect(yield* takenSlots(form, 1)).toBe(counts === "No" ? 0 : 1)
      if (counts !== "No") expect(yield* takenSlots(form, undefined)).toBe(counts === "Yes" ? 1 : 0)
    }
  })
)

it.live.each(["an item", "a compensation", "a guarded activity"] as const)(
  "a worker logs once that it is full of runs that wait to retry %s",
  (name) =>
    playWithCarriers(function* ({ carriers, warnings }) {
      yield* boot(workerOf(forms[name](carriers), 3))
      yield* Effect.all([start("1"), start("2"), Effect.sleep("1 minute")])
      expect(warnings).toEqual([])
      yield* Effect.all([start("3"), start("4"), Effect.sleep("150 minutes")])
      expect(warnings).toEqual([expect.stringMatching(/'Parcel'.* wait in memory .*`concurrency` of 3/)])
    })
)
