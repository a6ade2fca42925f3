/** A web worker that runs one program, and reports its output, diagram and timeline to the page. */
import * as effect from "effect"
import { Cause, Effect, Fiber, Formatter, Layer, Predicate, Schema, Scope, Stream } from "effect"
import * as sluice from "sluice"
import * as Diagram from "sluice/diagram"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Observer from "sluice/observer"
import * as promise from "sluice/promise"
import type { RunEvent } from "sluice/types"
import * as pattern from "ts-pattern"
import * as zod from "zod"
import type * as example from "../examples/approval.ts"
import type * as durableExample from "../examples/saga.ts"
import { type FromRunner, importableModules, showsOpenWork, type ToRunner } from "./protocol.ts"
import { drawTimeline, latestEventsOfOpenRuns } from "./timelines.ts"

/** The exports of a program. The runner only passes payloads on, so one example's types can stand for any workflow's. */
interface Program extends Partial<Pick<typeof example, "workflow">>, Pick<typeof example, "input"> {
  readonly buttons?: Readonly<Record<string, (runId: string) => Effect.Effect<unknown, unknown>>>
}

// Without these limits, a program that logs or changes state in an endless loop would flood the page.
const maxOutputLines = 500
const maxLineLength = 2000
const maxEvents = 2000
const maxStatusLength = 300

const events: Array<RunEvent> = []

const record = (event: RunEvent): void => {
  if (events.push(event) > maxEvents) events.shift()
}

/** Observes the runs that a program starts by itself, as the guide's programs do. */
const observer = Effect.runSync(Layer.buildWithScope(Observer.layer(record), Scope.makeUnsafe()))

/** Wraps `open` or `toPromise`. Only the compiled program calls the result, so it needs no precise type. */
const withObserver =
  (start: (target: never, options: never) => unknown) =>
  (target: never, options?: { readonly provide?: ReadonlyArray<unknown> }): unknown =>
    // The cast is safe because both functions accept `provide`, and the editor has checked the other options.
    start(target, { ...options, provide: [Layer.succeedContext(observer), ...(options?.provide ?? [])] } as never)

const runPromise: typeof Effect.runPromise = Effect.runPromiseWith(observer)

let openJournals = 0

/** Counts a journal while it is open, because a parked run can continue only until then. */
const counted = <A, E>(journal: Layer.Layer<A, E>): Layer.Layer<A, E> => {
  const count = (change: number) => Effect.sync(() => (openJournals += change))
  return Layer.merge(journal, Layer.effectDiscard(Effect.acquireRelease(count(1), () => count(-1))))
}

const memoryJournal: typeof MemoryJournal = {
  ...MemoryJournal,
  inStorage: (storage, name) => counted(MemoryJournal.inStorage(storage, name)),
  layer: counted(MemoryJournal.layer)
}

const modules: Record<(typeof importableModules)[number], unknown> = {
  effect: { ...effect, Effect: { ...Effect, runPromise } },
  sluice,
  "sluice/durable": Durable,
  "sluice/durable/memory": memoryJournal,
  "sluice/promise": { ...promise, open: withObserver(promise.open), toPromise: withObserver(promise.toPromise) },
  "ts-pattern": pattern,
  zod
}

const send = (message: FromRunner): void => postMessage(message)

const errorProperties = ["_tag", "name", "message", "stack", "cause"]

/** An error such as `new Nope({ id: 7 })` has no message, so only its fields say what went wrong. */
const formatError = (error: Error): string => {
  const fields = Object.entries(error).filter(([key]) => !errorProperties.includes(key) && !key.startsWith("~"))
  const { message, name } = error
  const summary = message === "" ? name : `${name}: ${message}`
  return fields.length === 0 ? summary : `${summary} ${Formatter.format(Object.fromEntries(fields))}`
}

const format = (value: unknown): string =>
  typeof value === "string" ? value : value instanceof Error ? formatError(value) : Formatter.format(value)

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

const formatCause = ({ reasons }: Cause.Cause<unknown>): string =>
  reasons
    .flatMap((reason) =>
      Cause.isInterruptReason(reason) ? [] : format(Cause.isFailReason(reason) ? reason.error : reason.defect)
    )
    .join("\n") || "Interrupted"

const printCause = (cause: Cause.Cause<unknown>): Effect.Effect<void> => Effect.sync(() => print(formatCause(cause)))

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

let pressButton: ((label: string) => void) | undefined

const sendTimeline = (widthPixels: number): Effect.Effect<void> =>
  Effect.sync(() => events.length === 0 || send(drawTimeline(events, Date.now(), widthPixels)))

const redrawInterval = "150 millis"

/** The observer receives its events a moment after they have occurred. */
const waitForObserver = Effect.sleep("10 millis")

/** Evaluates a program, and meanwhile draws the runs that it starts by itself. */
const evaluateAndDraw = Effect.fnUntraced(function* (code: string, widthPixels: number) {
  yield* Effect.forkChild(Effect.forever(Effect.delay(sendTimeline(widthPixels), redrawInterval)))
  const drawLastEvents = Effect.andThen(waitForObserver, sendTimeline(widthPixels))
  return yield* Effect.ensuring(
    Effect.promise(() => evaluate(code)),
    drawLastEvents
  )
})

/** A program need not await the runs that it starts, so they may outlive its last line. */
const drawUntilRunsEnd = Effect.fnUntraced(function* (widthPixels: number) {
  while (events.length > 0) {
    const timeline = drawTimeline(events, Date.now(), widthPixels)
    send(timeline)
    if (!showsOpenWork(timeline.svg)) return
    const openRuns = latestEventsOfOpenRuns(events)
    if (openJournals === 0 && openRuns.length > 0 && openRuns.every(({ _tag }) => _tag === "RunParked")) return
    send({ _tag: "Status", text: "Running" })
    yield* Effect.sleep(redrawInterval)
  }
})

interface StartedRun {
  readonly id: string
  /** What the program's buttons need to reach the run. */
  readonly services: Layer.Layer<never>
  /** Ends when all of the run's events have been recorded. */
  readonly outcome: Effect.Effect<{ readonly _tag: string }, unknown>
}

const startInMemory = (workflow: typeof example.workflow, input: typeof example.input) =>
  Effect.map(workflow.fork(input, { events: true }), (handle): StartedRun => {
    const recordEvents = Stream.runForEach(handle.events, (event) => Effect.sync(() => record(event)))
    return { id: handle.id, services: Layer.empty, outcome: Effect.andThen(recordEvents, Effect.flatten(handle.await)) }
  })

/** `fork` rejects a durable workflow, so its run gets a journal in memory. */
const startDurable = async (workflow: unknown, input: unknown): Promise<StartedRun> => {
  // As in `Program`, one example's types stand for any workflow's.
  const runs = await promise.open(workflow as typeof durableExample.workflow, {
    journal: MemoryJournal.layer,
    provide: [Layer.succeedContext(observer)]
  })
  const id = await runs.start(input as typeof durableExample.input)
  // The playground has no operator, so a blocked run would wait forever.
  const outcome = Effect.promise(() => runs.wait(id, { unlessBlocked: true }).finally(() => runs.close()))
  return { id, services: runs.layer, outcome: Effect.ensuring(outcome, waitForObserver) }
}

/** Runs a program, and returns its final status. */
const run = Effect.fnUntraced(function* (code: string, widthPixels: number) {
  const program = yield* Effect.flatMap(Effect.forkChild(evaluateAndDraw(code, widthPixels)), Fiber.join)
  const { buttons = {}, input, workflow } = program
  const direction = widthPixels < 500 ? "down" : "right"
  // The guide's programs export their workflows under other names, run them, and print the results.
  const drawn = workflow ?? Object.values(program).findLast(isWorkflow)
  const plainDiagram = drawn && (yield* Diagram.svg(drawn, { direction }))
  if (plainDiagram !== undefined) send({ _tag: "Diagram", svg: plainDiagram, svgIfStopped: plainDiagram })
  if (workflow === undefined) {
    yield* drawUntilRunsEnd(widthPixels)
    if (events.length > 0 || (drawn !== undefined && outputLines > 0)) return "Finished"
    print("To run a workflow, export it as `workflow`, and its input as `input`.")
    return "Nothing to run"
  }

  events.length = 0
  let drawnEvent: RunEvent | undefined
  let drawnAt = 0
  const draw = Effect.gen(function* () {
    const now = Date.now()
    const latest = events.at(-1)
    if (latest === undefined) return
    yield* sendTimeline(widthPixels)
    // Graphviz shares this thread with the run, so a diagram in which only the durations change is redrawn less often.
    if (latest === drawnEvent && now - drawnAt < 1000) return
    drawnEvent = latest
    drawnAt = now
    const isWaiting = latest._tag === "Waiting" || latest._tag === "RunParked"
    send({ _tag: "Status", text: `${isWaiting ? "Waiting" : "Running"} in ${latest.state}` })
    const svg = yield* Diagram.svg(workflow, { direction, now, run: events })
    send({ _tag: "Diagram", svg, svgIfStopped: plainDiagram })
  })

  const { id, outcome, services } = yield* workflow.graph.durable === undefined
    ? startInMemory(workflow, input)
    : Effect.promise(() => startDurable(workflow, input))
  pressButton = (label) =>
    Effect.suspend(() => buttons[label]!(id)).pipe(
      Effect.provide(services),
      Effect.map((reply) => reply === undefined || print(reply)),
      Effect.catchCause(printCause),
      Effect.runFork
    )
  send({ _tag: "Buttons", labels: Object.keys(buttons) })

  const redrawing = yield* Effect.forkChild(Effect.forever(Effect.delay(draw, redrawInterval)))
  const exit = yield* Effect.exit(outcome)
  yield* Fiber.interrupt(redrawing)
  yield* draw

  const result = yield* exit
  print(result)
  return `Ended at ${result._tag}`
})

Object.assign(console, { debug: print, error: print, info: print, log: print, warn: print })
self.addEventListener("unhandledrejection", ({ reason }) => print("Uncaught", reason))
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
    Effect.catchCause((cause) =>
      Effect.as(printCause(cause), `Failed: ${formatCause(cause).slice(0, maxStatusLength)}`)
    ),
    Effect.map((text) => send({ _tag: "Ended", text })),
    Effect.runFork
  )
}
