/** Loops and recursion, with async functions and Zod. */
import { Join, Workflow } from "sluice"
import { open, toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { beforeEach, expect, it } from "vitest"
import * as z from "zod"
import { assertSurvives, effects, ledger, newJournal, reset } from "./work.ts"

beforeEach(reset)

it("arbitrary cycles (10): a loop can have two ways in and two ways out", async () => {
  class Rally extends Workflow.define("Rally")
    .state("Serve", z.int(), ["Ping", "Pong"])
    .state("Ping", z.int(), ["Pong", "Left"])
    .state("Pong", z.int(), ["Ping", "Right"])
    .exit("Left")
    .exit("Right")
    .start("Serve") {}
  const rally = Rally.implement({
    Serve: ({ payload, to }) => (payload > 0 ? to.Ping(payload) : to.Pong(-payload)),
    Ping: async ({ payload, to }) => (payload === 0 ? to.Left() : to.Pong(payload - 1)),
    Pong: async ({ payload, to }) => (payload === 0 ? to.Right() : to.Ping(payload - 1))
  })
  expect((await toPromise(Testing.run(rally, 2))).path).toEqual(["Serve", "Ping", "Pong", "Ping", "Left"])
  expect((await toPromise(Testing.run(rally, -2))).path).toEqual(["Serve", "Pong", "Ping", "Pong", "Right"])
})

it("structured loop (21): a state goes to itself", async () => {
  class Print extends Workflow.durable("Print", { timeout: "1 day" })
    .state("Page", z.int(), ["Page", "Done"])
    .exit("Done")
    .start("Page") {}
  const print = Print.implement({
    Page: async ({ payload, run, to }) => {
      if (payload === 0) return to.Done()
      ledger.set(run.idempotencyKey, `page${payload}`)
      return to.Page(payload - 1)
    }
  })
  const report = await toPromise(Testing.crashes(print, 3, { reset, effects }))
  expect(report.effects).toEqual(["page1", "page2", "page3"])
  assertSurvives(report)
})

it("recursion (22): a workflow calls itself", async () => {
  class Tree extends Workflow.durable("Tree", { timeout: "1 day" })
    .state("Count", z.int(), ["Counted"])
    .exit("Counted", z.int())
    .start("Count") {}
  const tree = Tree.implement({
    Count: Tree.forEach(
      "Count",
      ({ payload }) => (payload === 0 ? [] : ["left", "right"]),
      Workflow.call(Tree, ({ payload }) => payload - 1)
    ).join(Join.all, ({ results, to }) => to.Counted(results.reduce((sum, { payload }) => sum + payload, 1)))
  })
  expect((await toPromise(Testing.runDurable(tree, 3))).outcome?.payload).toEqual(15)
  await using trees = await open(tree, { journal: newJournal(), concurrency: 2 })
  expect((await trees.wait(await trees.start(4))).payload).toEqual(31)
  assertSurvives(await toPromise(Testing.crashes(tree, 1)))
})
