/** An abbreviation such as "BST" is a valid time zone, but rarely the one that was meant. */
import { expect, it } from "@effect/vitest"
import { Result } from "effect"
import * as Scheduler from "sluice/scheduler"
import { timetable } from "../../src/scheduler/Trigger.ts"
import { Order } from "../core/optionCases.ts"

const define = (zone: string) => Scheduler.define("Jobs", { bill: Scheduler.job(Order, { cron: "0 9 * * *", zone }) })

it.for([
  ["BST", "Asia/Dhaka"],
  ["ast", "America/Anchorage"],
  ["CST", "America/Chicago"]
])("the abbreviation %s is rejected, because it means %s", ([zone, meaning]) => {
  expect(() => define(zone!)).toThrow(`is ambiguous, and would be read as '${meaning}'`)
})

it.for(["UTC", "GMT", "CET", "EET", "Europe/London", "+02:00"])("%s is accepted", (zone) => {
  expect(() => define(zone)).not.toThrow()
})

it("a stored trigger with an abbreviation still has its ticks", () => {
  const { after } = Result.getOrThrow(timetable({ _tag: "cron", text: "0 9 * * *", zone: "BST" }, 0))
  expect(after(Date.UTC(2030, 0, 1))).toBe(Date.UTC(2030, 0, 1, 3))
})
