/** Signals that arrive before a state waits for them. */
import { Workflow } from "sluice"
import { open, toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { expect, it } from "vitest"
import * as z from "zod"
import { assertSurvives, newJournal } from "./work.ts"

it("transient and persistent triggers (23, 24): an early signal is dropped or kept", async () => {
  class Door extends Workflow.durable("Door", { timeout: "1 day" })
    .signal("Wake")
    .signal("Knock", z.string(), { early: "drop" })
    .signal("Letter", z.string())
    .state("Asleep", z.void(), ["Awake"])
    .state("Awake", z.void(), ["Read"])
    .state("Read", z.string(), ["Done"])
    .exit("Done", z.array(z.string()))
    .start("Asleep") {}
  const door = Door.implement({
    Asleep: Door.wait("Asleep", { Wake: ({ to }) => to.Awake() }),
    Awake: Door.wait("Awake", { Knock: ({ signal, to }) => to.Read(signal) }),
    Read: Door.wait("Read", { Letter: ({ payload, signal, to }) => to.Done([payload, signal]) })
  })
  const journal = newJournal()
  {
    await using client = await open.client(Door, { journal })
    await client.start(undefined, { id: "d" })
    await client.signal("d", { signal: "Knock", payload: "early knock" })
    await client.signal("d", { signal: "Letter", payload: "early letter" })
    await client.signal("d", { signal: "Wake" })
  }
  await using doors = await open(door, { journal })
  await doors.wait("d", { until: "Awake" })
  await doors.signal("d", { signal: "Knock", payload: "timely knock" })
  expect((await doors.wait("d")).payload).toEqual(["timely knock", "early letter"])
})

// A split of two `Workflow.signal` branches looks more natural, but drops the second engine, as the manual says.
it("generalized AND-join (33): one waiting state for each input pairs the signals in order", async () => {
  class Line extends Workflow.durable("Line", { timeout: "1 day" })
    .signal("Engine", z.string())
    .signal("Body", z.string())
    .state("Engine", z.array(z.string()), ["Body", "Done"])
    .state("Body", z.object({ cars: z.array(z.string()), engine: z.string() }), ["Engine"])
    .exit("Done", z.array(z.string()))
    .start("Engine") {}
  const line = Line.implement({
    Engine: Line.wait("Engine", {
      Engine: ({ payload, signal, to }) => to.Body({ cars: payload, engine: signal })
    }).after("1 minute", ({ payload, to }) => to.Done(payload)),
    Body: Line.wait("Body", {
      Body: ({ payload, signal, to }) => to.Engine([...payload.cars, payload.engine + signal])
    })
  })
  const signals = [
    { at: 1000, signal: "Engine", payload: "e1" },
    { at: 2000, signal: "Engine", payload: "e2" },
    { at: 3000, signal: "Body", payload: "b1" },
    { at: 4000, signal: "Body", payload: "b2" }
  ] as const
  const report = await toPromise(Testing.crashes(line, [], { signals }))
  expect(report.run).toMatchObject({ payload: ["e1b1", "e2b2"] })
  assertSurvives(report)
})
