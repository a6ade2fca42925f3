/** An application with many workflows, whose processes are journal instances with their own connections. */
import type { Layer } from "effect"
import { Join, Workflow } from "sluice"
import { open } from "sluice/promise"
import { onTestFinished, vi } from "vitest"
import * as z from "zod"
import type { Journal } from "../../../src/durable/journal/Journal.ts"

export const range = (length: number) => Array.from({ length }, (_, i) => i)

/** The limit is below the interval of the periodic poll, so that a lost notification fails the test. */
export const eventually = (condition: () => unknown, timeout = 25_000) =>
  vi.waitUntil(condition, { interval: 10, timeout })

export const closeLater = <A extends { close(): Promise<void> }>(runs: A): A => {
  onTestFinished(() => runs.close())
  return runs
}

export const go = { signal: "Go", payload: 1 } as const

export interface Code {
  readonly library?: { readonly Workflow: typeof Workflow; readonly open: typeof open }
  readonly hasTimer?: boolean
  /** Old code cannot read the input "new". */
  readonly isOld?: boolean
}

export const defineOrder = (name: string, { hasTimer, isOld, library }: Code = {}) => {
  const Mode = z.enum<Array<string>>(["ship", "wait", "block", ...(isOld ? [] : ["new"])])
  class Order extends (library?.Workflow ?? Workflow)
    .durable(name as "Order", { timeout: "365 days" })
    .signal("Go", z.int())
    .state("Charge", Mode, ["Approve", "Ship"])
    .state("Approve", z.int(), ["Ship"])
    .state("Ship", z.int(), ["Done"])
    .exit("Done")
    .start("Charge") {}
  const approve = Order.wait("Approve", { Go: ({ to }) => to.Ship(1) })
  const order = Order.implement({
    Charge: async ({ payload, to }) => {
      if (payload === "block") throw new Error("The bank is down")
      return payload === "wait" ? to.Approve(1) : to.Ship(1)
    },
    Approve: hasTimer ? approve.after("1 day", ({ to }) => to.Ship(1)) : approve,
    Ship: ({ to }) => to.Done()
  })
  return { Order, order }
}

export type JournalLayer = Layer.Layer<Journal, unknown>

/** Opens the workflows `W0`, `W1` and so on. */
export const openWorker = (journal: JournalLayer, workflows: number, code: Code = {}) =>
  Promise.all(
    range(workflows).map(async (i) =>
      closeLater(await (code.library?.open ?? open)(defineOrder(`W${i}`, code).order, { journal, logger: false }))
    )
  )

export const openClient = (journal: JournalLayer, workflows: number, code: Code = {}) =>
  Promise.all(
    range(workflows).map(async (i) =>
      closeLater(
        await (code.library?.open ?? open).client(defineOrder(`W${i}`, code).Order, { journal, logger: false })
      )
    )
  )

/** Calls itself `depth` times, with `width` children on the last level. Each of those waits for a signal. */
export class Tree extends Workflow.durable("Tree", { timeout: "1 day" })
  .signal("Go", z.int())
  .state("Begin", z.object({ depth: z.int(), width: z.int() }), ["Call", "Hold"])
  .state("Call", z.object({ depth: z.int(), width: z.int() }), ["Done"])
  .state("Hold", z.int(), ["Work"])
  .state("Work", z.int(), ["Done"])
  .exit("Done")
  .start("Begin") {}

export const makeTree = (onWork: () => void) =>
  Tree.implement({
    Begin: ({ payload, to }) => (payload.depth === 0 ? to.Hold(1) : to.Call(payload)),
    Call: Tree.forEach(
      "Call",
      ({ payload }) => range(payload.depth === 1 ? payload.width : 1),
      Workflow.call(Tree, ({ payload }) => ({ ...payload, depth: payload.depth - 1 })),
      { name: ({ item }) => `i${item}` }
    ).join(Join.all, ({ to }) => to.Done()),
    Hold: Tree.wait("Hold", { Go: ({ to }) => to.Work(1) }),
    Work: ({ to }) => {
      onWork()
      return to.Done()
    }
  })
