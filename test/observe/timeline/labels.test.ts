import { Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import * as Timeline from "sluice/timeline"
import { expect, it } from "vitest"
import * as z from "zod"

class Plan extends Workflow.define("Plan").state("Charge", z.void(), ["Renewed"]).exit("Renewed").start("Charge") {}

it("an `.undo` that succeeded is not called unfinished, even if its step was", async () => {
  const Charge = Plan.task("Charge", ({ to }) => Promise.reject(new Error("lost")).then(() => to.Renewed()))
  const plan = Plan.implement({ Charge: Charge.undo(() => {}) })
  const { events } = await toPromise(Testing.run(plan, undefined))
  expect(Timeline.text(events)).toMatch(/↺ Charge.*after unfinished work/)
  for (const drawn of [Timeline.text(events), Timeline.svg(events), Diagram.mermaid(plan), Diagram.dot(plan)])
    expect(drawn).not.toMatch(/unfinished(?! work)/)
})

it.each([
  ["a timer", Plan.implement({ Charge: Plan.wait("Charge", {}).after("3 days", ({ to }) => to.Renewed()) })],
  ["a delayed transition", Plan.implement({ Charge: ({ to }) => to.Renewed.after("3 days") })]
])("a timeline shows the whole time of %s by default, and never part of a timestamp", async (_, plan) => {
  const report = await toPromise(Testing.run(plan, undefined, { startTime: new Date("2030-01-01T10:00:00.123Z") }))
  const events = report.events.slice(0, report.events.findIndex(({ _tag }) => _tag === "Waiting") + 1)
  const draw = (width?: number) => [
    Timeline.text(events, { width }),
    Timeline.svg(events, { width: width && width * 10 }).replace(/<title>.*?<\/title>/gs, "")
  ]
  for (const drawn of draw()) expect(drawn).toContain("until 2030-01-04T10:00:00.123Z")
  for (let width = 60; width < 120; width++) {
    for (const drawn of draw(width)) expect(drawn).not.toMatch(/(until |2030)[\d:.T-]*…/)
    for (const line of Timeline.text(events, { width }).split("\n")) expect(line.length).toBeLessThanOrEqual(width)
  }
})
