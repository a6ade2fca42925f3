/** A web worker that runs one program, and reports its output, diagram and timeline to the page. */
import * as effect from "effect"
import { Cause, Effect, Exit, Fiber, Formatter, Predicate, Schema, Stream } from "effect"
import * as sluice from "sluice"
import * as Diagram from "sluice/diagram"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as promise from "sluice/promise"
import type { RunEvent } from "sluice/types"
import * as pattern from "ts-pattern"
import * as zod from "zod"
import { readHistory } from "../../../src/observe/history/readHistory.ts"
import { makeTimeline } from "../../../src/observe/timeline/makeTimeline.ts"
import { writeSvg } from "../../../src/observe/timeline/svg.ts"
import type * as example from "../examples/approval.ts"
import { type FromRunner, importableModules, type ToRunner } from "./protocol.ts"

/** The exports of a program. The runner only passes payloads on, so one example's types can stand for any workflow's. */
interface Program extends Partial<Pick<typeof example, "workflow">>, Pick<typeof example, "input"> {
  readonly buttons?: Readonly<Record<string, (runId: string) => Effect.Effect<unknown, unknown>>>
}

// Without these limits, a program that logs or changes state in an endless loop would flood the page.
const maxOutputLines = 500
const maxLineLength = 2000
const maxEvents = 2000

const modules: Record<(typeof importableModules)[number], unknown> = {
  effect,
  sluice,
  "sluice/durable": Durable,
  "sluice/durable/memory": MemoryJournal,
  "sluice/promise": promise,
  "ts-pattern": pattern,
  zod
}

const send = (message: FromRunner): void => postMessage(message)

const format = (value: unknown): string => (typeof value === "string" ? value : Formatter.format(value))

let outputLines = 0

const print = (...values: ReadonlyArray<unknown>): void => {
  outputLines++
  if (outputLines <= maxOutputLines) {
    const line = values.map(format).join(" ")
    send({ _tag: "Output", line: line.length > maxLineLength ? `${line.slice(0, maxLineLength)}…` : line })
  } else if (outputLines === maxOutputLines + 1) {
    send({ _tag: "Output", line: `Only the first ${maxOutputLines} lines are shown.` })
  }
}

const printCause = (cause: Cause.Cause<unknown>): Effect.Effect<void> =>
  Effect.sync(() => print(Cause.prettyErrors(cause).map(String).join("\n") || "Interrupted"))

const requireModule = (name: string): unknown => {
  const known = importableModules.find((candidate) => candidate === name)
  if (known === undefined)
    throw new Error(`Cannot import "${name}". The playground has ${importableModules.join(", ")}.`)
  return modules[known]
}

const evaluate = async (code: string): Promise<Program> => {
  const exports = {}
  // The async function allows `await` at the top level.
  await new Function(`return async (require, exports) => {${code}\n}`)()(requireModule, exports)
  // The editor has type-checked the program. If it exports something else under these names, the run fails with an error.
  return exports as Program
}

const isWorkflow = (value: unknown): value is typeof example.workflow =>
  Predicate.hasProperty(value, "graph") && Predicate.hasProperty(value, "step")

/** `Timeline.svg` is at least 600 pixels wide, which hides the outcomes on a phone. So this draws as the dashboard does. */
const drawTimeline = (events: ReadonlyArray<RunEvent>, now: number, widthPixels: number): string =>
  writeSvg(makeTimeline(readHistory(events, now), false, []), widthPixels, "timeline")

let pressButton: ((label: string) => void) | undefined

/** Runs a program, and returns its final status. */
const run = Effect.fnUntraced(function* (code: string, widthPixels: number) {
  const program = yield* Effect.promise(() => evaluate(code))
  const { buttons = {}, input, workflow } = program
  const direction = widthPixels < 500 ? "down" : "right"
  if (workflow === undefined) {
    // The guide's programs export their workflows under other names, run them, and print the results.
    const exported = Object.values(program).findLast(isWorkflow)
    if (exported !== undefined) send({ _tag: "Diagram", svg: yield* Diagram.svg(exported, { direction }) })
    if (exported !== undefined && outputLines > 0) return "Finished"
    print("To run a workflow, export it as `workflow`, and its input as `input`.")
    return "Nothing to run"
  }

  const events: Array<RunEvent> = []
  let drawnEvent: RunEvent | undefined
  let drawnAt = 0
  const draw = Effect.gen(function* () {
    const now = Date.now()
    const latest = events.at(-1)
    if (latest === undefined) return
    send({ _tag: "Timeline", svg: drawTimeline(events, now, widthPixels) })
    // Graphviz shares this thread with the run, so a diagram in which only the durations change is redrawn less often.
    if (latest === drawnEvent && now - drawnAt < 1000) return
    drawnEvent = latest
    drawnAt = now
    send({ _tag: "Status", text: `${latest._tag === "Waiting" ? "Waiting" : "Running"} in ${latest.state}` })
    send({ _tag: "Diagram", svg: yield* Diagram.svg(workflow, { direction, now, run: events }) })
  })

  send({ _tag: "Diagram", svg: yield* Diagram.svg(workflow, { direction }) })
  const handle = yield* workflow.fork(input, { events: true })
  pressButton = (label) =>
    Effect.suspend(() => buttons[label]!(handle.id)).pipe(
      Effect.map((reply) => reply === undefined || print(reply)),
      Effect.catchCause(printCause),
      Effect.runFork
    )
  send({ _tag: "Buttons", labels: Object.keys(buttons) })

  const redrawing = yield* Effect.forkChild(Effect.forever(Effect.delay(draw, "150 millis")))
  yield* Stream.runForEach(handle.events, (event) =>
    Effect.sync(() => {
      if (events.push(event) > maxEvents) events.shift()
    })
  )
  yield* Fiber.interrupt(redrawing)
  yield* draw

  const exit = yield* handle.await
  if (Exit.isFailure(exit)) return yield* Effect.failCause(exit.cause)
  print(exit.value)
  return `Ended at ${exit.value._tag}`
})

Object.assign(console, { debug: print, error: print, info: print, log: print, warn: print })
self.addEventListener("unhandledrejection", ({ reason }) => print("Uncaught", String(reason)))
self.addEventListener("error", (event) => {
  event.preventDefault()
  print(event.message)
})

/** The first diagram is slow, because it loads Graphviz. Drawing one now gets that done while this worker is still the spare. */
const warmedUp = Effect.runPromiseExit(
  Diagram.svg(sluice.Workflow.define("WarmUp").state("Start", Schema.Void, ["End"]).exit("End").start("Start"))
)

self.onmessage = async ({ data }: MessageEvent<ToRunner>): Promise<void> => {
  if (data._tag === "Press") {
    pressButton?.(data.label)
    return
  }
  await warmedUp
  send({ _tag: "Heartbeat" })
  setInterval(() => send({ _tag: "Heartbeat" }), 500)
  Effect.scoped(run(data.code, data.widthPixels)).pipe(
    Effect.catchCause((cause) => Effect.as(printCause(cause), "Failed")),
    Effect.map((text) => send({ _tag: "Ended", text })),
    Effect.runFork
  )
}
