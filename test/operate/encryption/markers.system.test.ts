/**
 * Puts a marker into every kind of run data, drives runs to every kind of end, and searches the database, logs, spans and
 * metrics. A marker may appear only where "Secrets and encryption" in the manual says so.
 */
import { inspect } from "node:util"
import { Cause, Effect, Layer, Logger, Record, Schedule, Schema } from "effect"
import { FetchHttpClient } from "effect/http"
import { Otlp } from "effect/observability"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Metrics from "sluice/metrics"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { Receiver } from "../../support/otlp.ts"
import { patiently } from "../outage.ts"
import { codec } from "./codec.ts"
import { databases, markersIn } from "./databases.ts"

const newDatabase = databases()

const Note = Schema.Struct({ note: Schema.String })
const [payload, result] = [{ note: "qq_payload" }, { note: "qq_result" }]
const noRetry = { retry: { times: 0 } }
const fail = (): Promise<never> => Promise.reject(Object.assign(new Error("503 qq_ownError"), { item: "qq_ownField" }))
const items = () => [1, 2, 3].map((n) => ({ n, note: "qq_item" }))
const named = { name: ({ item }: { item: { n: number } }) => `qq_name${item.n}`, concurrency: 1 }
const onlyFirst = async ({ item }: { item: { n: number } }) => (item.n === 1 ? "qq_branch" : fail())
// The cast stands for a program that bypasses the types.
const invalid = (value: unknown) => value as never

class Child extends Workflow.durable("Child", { timeout: "1 day" })
  .state("Do", Note, ["Back"])
  .exit("Back", Note, { rollback: true })
  .start("Do") {}

class Local extends Workflow.define("Local")
  .failure(CompensationFailed)
  .state("Do", Note, ["Back"])
  .exit("Back", Note, { rollback: true })
  .start("Do") {}

const child = Child.implement({ Do: Child.task("Do", ({ to }) => to.Back(result)).undo(fail, noRetry) })
const local = Local.implement({ Do: Local.task("Do", ({ to }) => to.Back(result)).undo(fail, noRetry) })

/** The state in which each scene takes place, and the status that it leads to. */
const scenes = {
  Hold: "waiting",
  Once: "waiting",
  Throw: "blocked",
  All: "blocked",
  Any: "blocked",
  Quorum: "blocked",
  Tolerance: "blocked",
  Endless: "waiting",
  StoredList: "blocked",
  UndoItems: "failed",
  CallChild: "blocked",

  BadPayload: "blocked",
  BadKey: "blocked",
  BadStore: "blocked",
  BadResult: "blocked",
  NoTransition: "blocked"
} as const

const states = Record.keys(scenes)

class Secret extends Workflow.durable("Secret", { timeout: "1 day" })
  .tag("team", Schema.String)
  .store({ value: Schema.String, list: Schema.Array(Schema.String), count: Schema.Int }, { list: [] })
  .event("Last", Schema.String, { keep: true })
  .event("Each", Schema.String, { keep: "all" })
  .signal("End", Schema.String)
  .signal("Unheard", Schema.String)
  .signal("Ask", Schema.String, { reply: Schema.String })
  .state("First", Schema.Struct({ scene: Schema.Literals(states), note: Schema.String }), [
    "Hold",
    "Once",
    "UndoItems",
    "BadKey",
    "Throw",
    "All",
    "Any",
    "Quorum",
    "Tolerance",
    "Endless",
    "StoredList",
    "CallChild",

    "BadPayload",
    "BadStore",
    "BadResult",
    "NoTransition"
  ])
  .state("Hold", Note, ["Done", "Back"])
  .state("Once", Note, ["Hold"])
  .state("UndoItems", Note, ["Back"])
  .state("BadKey", Note, ["Counted"])
  .state("Throw", Note, ["Done"])
  .state("All", Note, ["Done"])
  .state("Any", Note, ["Done"])
  .state("Quorum", Note, ["Done"])
  .state("Tolerance", Note, ["Done"])
  .state("Endless", Note, ["Done"])
  .state("StoredList", Note, ["Done"])
  .state("CallChild", Note, ["Done"])

  .state("BadPayload", Note, ["Done"])
  .state("BadStore", Note, ["Done"])
  .state("BadResult", Note, ["Done"])
  .state("NoTransition", Note, ["Done"])
  .exit("Done", Note)
  .exit("Counted", Schema.Record(Schema.String, Schema.Int))
  .exit("Back", Note, { rollback: true })
  .start("First") {}

const secret = Secret.implement({
  First: Secret.task("First", async ({ emit, input, store, to }) => {
    await store.set("value", "qq_store")
    await store.append("list", `qq_list ${"x".repeat(1200)}`)
    await emit.Last("qq_event")
    await emit.Each("qq_stream")
    return to[input.scene](payload)
  }).undo(async ({ run }) => run.id.includes("stuck") && fail(), noRetry),
  Hold: Secret.wait("Hold", {
    End: ({ signal, to }) => (signal === "qq_done" ? to.Done(result) : to.Back(result)),
    Ask: async ({ stay, store }) => {
      await store.append("list", "qq_appended")
      return stay("qq_reply")
    }
  }),
  Once: Secret.task(
    "Once",
    Durable.once(function* ({ emit, to }) {
      yield* emit.Each("qq_onceEvent")
      return to.Hold({ note: "qq_onceResult" })
    })
  ),
  Throw: Secret.task("Throw", ({ to }) => fail().then(to.Done)),
  All: Secret.forEach("All", items, onlyFirst, named)
    .journal(Schema.String)
    .join(Join.all, ({ to }) => to.Done(result)),
  Any: Secret.forEach("Any", () => ["qq_item"], fail).join(Join.any, ({ to }) => to.Done(result)),
  Quorum: Secret.forEach("Quorum", items, onlyFirst, named)
    .journal(Schema.String)
    .join(Join.atLeast(2), ({ to }) => to.Done(result)),
  Tolerance: Secret.forEach("Tolerance", items, onlyFirst, named)
    .journal(Schema.String)
    .join(Join.allSettled({ failures: 1 }), ({ to }) => to.Done(result)),
  Endless: Secret.forEach("Endless", items, fail, named)
    .join(Join.any, ({ to }) => to.Done(result))
    .retry(Schedule.concat(Schedule.recurs(4), Schedule.spaced("1 hour"))),
  StoredList: Secret.forEach("StoredList", () => [{ note: "qq_item" }], fail)
    .journal(Schema.String)
    .join(Join.all, ({ to }) => to.Done(result))
    .retry({ times: 1, delay: 1 }),
  UndoItems: Secret.forEach(
    "UndoItems",
    () => ["qq_item"],
    async () => "qq_branch"
  )
    .undo(fail, noRetry)
    .journal(Schema.String)
    .join(Join.all, ({ to }) => to.Back(result)),
  CallChild: Secret.forEach(
    "CallChild",
    () => ["qq_childId"],
    Workflow.call(Child, () => payload)
  ).join(Join.all, ({ to }) => to.Done(result)),
  BadPayload: ({ to }) => to.Done(invalid("qq_invalid")),
  BadKey: ({ to }) => to.Counted({ qq_recordKey: 1.5 }),
  BadStore: async ({ store, to }) => {
    await store.set("count", invalid("qq_invalid"))
    return to.Done(result)
  },
  BadResult: Secret.forEach("BadResult", items, async (): Promise<number> => invalid("qq_invalid"), named)
    .journal(Schema.Int)
    .join(Join.all, ({ to }) => to.Done(result)),
  NoTransition: ({ payload, to }) => (payload.note === "" ? to.Done(result) : invalid("it's qq_returned"))
})

it.each(["SQLite", "PostgreSQL"])("run data appears only where the manual says so (journal: %s)", async (kind) => {
  const [db, receiver] = [await newDatabase(kind), new Receiver()]
  onTestFinished(() => receiver.close())
  let log = ""
  const logger = Logger.make((entry) => {
    log += `${Logger.formatJson.log(entry)}\n${inspect([entry.message, entry.cause], { depth: 9, maxStringLength: null })}\n`
  })
  const telemetry = Otlp.layerJson({
    baseUrl: await receiver.listen(),
    resource: { serviceName: "secrets" },
    shutdownTimeout: "1 minute"
  }).pipe(Layer.provide(FetchHttpClient.layer), Layer.provideMerge(Logger.layer([logger])))
  const dumps: Array<Record<string, string>> = []
  {
    const journal = db.journal(codec)
    await using children = await open(child, { journal, provide: [telemetry] })
    await using runs = await open(secret, {
      journal,
      tags: () => ({ team: "qq_tag" }),
      provide: [telemetry, Metrics.layer, db.sql, children.layer]
    })
    const reaches = (id: string, status: string) =>
      expect.poll(async () => `${id} ${(await runs.get(id)).status}`, patiently).toMatch(new RegExp(` (${status})$`))
    const begin = async (scene: keyof typeof scenes, name: string) => {
      const id = await runs.start({ scene, note: "qq_input" }, { id: `qq_id-${name}` })
      await reaches(id, scenes[scene])
      return id
    }
    // The first step of these runs cannot be undone, so each scene's error also occurs inside a `CompensationFailed`.
    for (const scene of states) await begin(scene, `stuck-${scene}`)
    dumps.push(await db.dump())
    for (const scene of states) {
      const id = `qq_id-stuck-${scene}`
      if (scenes[scene] !== "failed") await runs.cancel(id)
      await reaches(id, "failed")
    }
    const endings: ReadonlyArray<readonly [string, (id: string) => Promise<unknown>]> = [
      ["done", (id) => runs.signal(id, { signal: "End", payload: "qq_done" })],
      ["undone", (id) => runs.signal(id, { signal: "End", payload: "qq_back" })],
      ["cancelled", (id) => runs.cancel(id)],
      ["cancelled", (id) => runs.cancel(id, { compensate: false })],
      ["paused", (id) => runs.pause(id)],
      [
        "done",
        async (id) => {
          await runs.signal(id, { signal: "End", payload: "qq_done" })
          await reaches(id, "done")
          await reaches(await runs.fork(id, { from: 1, repeat: true }), "waiting")
        }
      ]
    ]
    for (const [name, [status, end]] of Object.entries(endings)) {
      const id = await begin("Once", name)
      await runs.signal(id, { signal: "Unheard", payload: "qq_signal" })
      await runs.signal(id, { signal: "Ask", payload: "qq_request" })
      await end(id)
      await reaches(id, status)
    }
    for (const id of ["late", "late-stuck"])
      await reaches(
        await runs.start({ scene: "NoTransition", note: "qq_input" }, { id, timeout: "1 second" }),
        "failed"
      )
    // A caller and an operator still get the data.
    await expect(runs.wait("qq_id-stuck-UndoItems")).rejects.toMatchObject({
      failures: expect.arrayContaining([expect.objectContaining({ payload: "qq_branch" })])
    })
    await runs.resolve("qq_id-stuck-Hold", "qq_why")
    dumps.push(await db.dump())
  }
  const [ids, errors] = [
    ["qq_childId", "qq_id"],
    ["qq_name", "qq_ownError", "qq_ownField", "qq_recordKey"]
  ]
  expect.soft(markersIn(JSON.stringify(dumps))).toEqual([...ids, "qq_tag"])
  expect.soft(markersIn(dumps[0]!.sluice_once!)).toEqual(["qq_id"])
  for (const text of [log, JSON.stringify(receiver.logs)]) expect.soft(markersIn(text)).toEqual([...ids, ...errors])
  expect
    .soft(markersIn(JSON.stringify(receiver.spans)))
    .toEqual([...ids, "qq_name", "qq_ownError", "qq_recordKey", "qq_returned"])
  expect(receiver.metrics).not.toEqual([])
  expect(markersIn(JSON.stringify(receiver.metrics))).toEqual([])
  for (const line of [
    "Run 'qq_id-stuck-Quorum' of workflow 'Secret' has failed in state 'Quorum'",
    "is still being retried",
    "of workflow 'Child' could not be rolled back",
    "has failed in state 'StoredList'"
  ])
    expect(log.includes(line), line).toBe(true)
})

it("the log of a run in memory keeps the payload that could not be undone", async () => {
  class Trip extends Workflow.define("Trip").state("Book", Schema.Void, ["Done"]).exit("Done").start("Book") {}

  const trip = Trip.implement({
    Book: Trip.split("Book", { one: Workflow.call(Local, () => payload) }).join(Join.allSettled, ({ to }) => to.Done())
  })
  const lines: Array<string> = []
  const logger = Logger.layer([Logger.make(({ cause }) => lines.push(Cause.pretty(cause)))])
  await Effect.runPromise(Effect.provide(trip.run(undefined), [Workflow.layer(local), logger]))
  expect(lines.join()).toContain("qq_result")
})
