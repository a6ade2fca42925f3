/** An abbreviation such as "BST" is a valid time zone, but rarely the one that was meant. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger } from "effect"
import { Workflow } from "sluice"
import * as Scheduler from "sluice/scheduler"
import { Order, order } from "../core/optionCases.ts"

const warningsFor = async (zone: string): Promise<ReadonlyArray<string>> => {
  const warnings: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => void (logLevel === "Warn" && warnings.push(String(message))))
  const Jobs = Scheduler.define("Jobs", { bill: Scheduler.job(Order, { cron: "0 9 * * *", zone }) })
  const layer = Layer.provide(Jobs.layer(), [Workflow.layer(order), Logger.layer([logger])])
  await Effect.runPromise(Effect.provide(Effect.void, layer))
  return warnings
}

it.for([
  ["BST", "Asia/Dhaka"],
  ["ast", "America/Anchorage"],
  ["CST", "America/Chicago"]
])("the abbreviation %s warns that it means %s", async ([zone, meaning]) => {
  expect(await warningsFor(zone!)).toEqual([expect.stringContaining(`is ambiguous, and is read as '${meaning}'`)])
})

it.for(["UTC", "GMT", "CET", "EET", "Europe/London", "+02:00"])("%s causes no warning", async (zone) => {
  expect(await warningsFor(zone)).toEqual([])
})
