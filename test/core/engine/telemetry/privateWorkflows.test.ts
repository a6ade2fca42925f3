/** What `telemetry: false` hides, and what it leaves alone. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Logger, Metric, Option, References, Schema, Stream, Tracer } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Metrics from "sluice/metrics"
import * as Observer from "sluice/observer"
import * as Testing from "sluice/testing"
import { heapInUse } from "../../../support/memory.ts"

class Audit extends Workflow.define("Audit").state("Note", Schema.Void, ["Noted"]).exit("Noted").start("Note") {}

class Flow extends Workflow.define("Flow")
  .state("Send", Schema.Void, ["Tell"])
  .state("Tell", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Send") {}

class Shop extends Workflow.durable("Shop", { timeout: "1 day" })
  .state("Sell", Schema.Void, ["Sold"])
  .exit("Sold")
  .start("Sell") {}

const audit = Workflow.layer(Audit.implement({ Note: ({ to }) => to.Noted() }))

const flowWith = (telemetry: boolean | undefined) =>
  Flow.implement(
    {
      Send: ({ to }) => Effect.as(Effect.withSpan(Effect.logWarning("slow broker"), "callback"), to.Tell()),
      Tell: Workflow.call(Audit, () => undefined, { Noted: ({ to }) => to.Sent() })
    },
    { telemetry }
  )
const flow = flowWith(false)

/** Runs a program, and returns what each kind of watcher saw of it. */
const watch = <E>(program: Effect.Effect<unknown, E, Workflow.Services<typeof flow>>) =>
  Effect.gen(function* () {
    const [all, named, logs] = [new Set<string>(), new Set<string>(), [] as Array<unknown>]
    const spanParents: Record<string, unknown> = {}
    const tracer = Tracer.make({
      span: (options) => {
        const parent = Option.getOrUndefined(options.parent)
        spanParents[options.name] = parent?._tag === "Span" && parent.name
        return new Tracer.NativeSpan(options)
      }
    })
    const watchers = Layer.mergeAll(
      audit,
      Metrics.layer,
      Observer.layer(({ workflow }) => void all.add(workflow)),
      Observer.of(Flow, ({ workflow }) => void named.add(workflow)),
      Logger.layer([
        Logger.make(({ fiber }) => void logs.push(fiber.getRef(References.CurrentLogAnnotations)["workflow.state"]))
      ])
    )
    yield* program.pipe(Effect.withSpan("request"), Effect.withTracer(tracer), Effect.provide(watchers))
    const counted = new Set((yield* Metric.snapshot).map(({ attributes }) => attributes?.["workflow.name"]))
    return { all: [...all], named: [...named], counted: [...counted], logs, spanParents }
  }).pipe(Effect.provideService(Metric.MetricRegistry, new Map()))

it.effect.each([
  { how: "run", program: flow.run() },
  { how: "fork", program: Effect.scoped(Effect.flatMap(flow.fork(), (run) => Fiber.join(run.fiber))) },
  { how: "its Layer", program: Effect.provide(Flow.run(), Workflow.layer(flow)) }
])("only `Observer.of` and logs show a private run, whereas its child is public (started by: $how)", ({ program }) =>
  Effect.gen(function* () {
    expect(yield* watch(program)).toEqual({
      all: ["Audit"],
      named: ["Flow"],
      counted: ["Audit"],
      logs: ["Send"],
      spanParents: {
        request: false,
        callback: "request",
        "run Audit": "request",
        "state Note": "run Audit",
        "attempt Note": "state Note"
      }
    })
  })
)

it.effect.each([true, undefined])("a run is public with `telemetry: %s`", (telemetry) =>
  Effect.gen(function* () {
    const { all, counted, spanParents } = yield* watch(flowWith(telemetry).run())
    expect([all, counted, spanParents["run Flow"]]).toEqual([["Flow", "Audit"], ["Flow", "Audit"], "request"])
  })
)

const parent = Audit.implement({ Note: Workflow.call(Flow, () => undefined, { Sent: ({ to }) => to.Noted() }) })
const silentFlow = Flow.implement({ Send: ({ to }) => to.Tell(), Tell: ({ to }) => to.Sent() }, { telemetry: false })

it.effect("a private child is hidden under a public parent", () =>
  Effect.gen(function* () {
    const { all, named } = yield* watch(Effect.provide(parent.run(), Workflow.layer(silentFlow)))
    expect([all, named]).toEqual([["Audit"], ["Flow"]])
  })
)

it.effect("the test kit sees a private run", () =>
  Effect.map(Testing.run(silentFlow, undefined), ({ path }) => expect(path).toEqual(["Send", "Tell", "Sent"]))
)

it("a durable workflow rejects the option", () => {
  const problem = "operators must be able to see a durable run: remove `telemetry: false`"
  const options: { readonly telemetry?: boolean } = { telemetry: false }
  expect(() => Shop.implement({ Sell: ({ to }) => to.Sold() }, options)).toThrow(problem)
})

class Link extends Workflow.define("Link")
  .signal("Chunk", Workflow.type<object>())
  .signal("Close")
  .state("Open", Schema.Void, ["Open", "Closed"])
  .exit("Closed")
  .start("Open") {}

const link = Link.implement(
  { Open: Link.wait("Open", { Chunk: ({ to }) => to.Open(), Close: ({ to }) => to.Closed() }) },
  { telemetry: false }
)

const now = { startImmediately: true }

it.effect("each consumer of `events` gets everything after its subscription, and a late one gets the end", () =>
  Effect.gen(function* () {
    const run = yield* link.fork(undefined, { events: true })
    const signals = Stream.runCount(Stream.filter(run.events, ({ _tag }) => _tag === "Signalled"))
    const sendBurst = Effect.forEach(Array(500), () => run.signal("Chunk", {}))
    yield* sendBurst
    const first = yield* Effect.forkChild(signals, now)
    yield* sendBurst
    const second = yield* Effect.forkChild(signals, now)
    yield* run.signal("Close")
    expect(yield* Fiber.joinAll([first, second])).toEqual([501, 1])
    expect(yield* Stream.runCollect(run.events)).toMatchObject([{ _tag: "RunFinished" }])
    expect(yield* Stream.runCollect(run.changes)).toMatchObject([{ status: "done" }])
  })
)

it.effect.each(["nobody", "a consumer", "a consumer that has left"])("payloads are not kept (read by: %s)", (reader) =>
  Effect.gen(function* () {
    const run = yield* link.fork(undefined, { events: true })
    if (reader !== "nobody")
      yield* Effect.forkChild(Stream.runDrain(Stream.take(run.events, reader === "a consumer" ? Infinity : 1)), now)
    const sent: Array<WeakRef<object>> = []
    const send = Effect.suspend(() => {
      const chunk = {}
      sent.push(new WeakRef(chunk))
      return run.signal("Chunk", chunk)
    })
    for (const count of [1, 50]) yield* Effect.andThen(Effect.replicateEffect(send, count), TestClock.adjust(1))
    const keptChunks = () => {
      heapInUse()
      return sent.slice(0, -1).filter((chunk) => chunk.deref() !== undefined)
    }
    // A WeakRef keeps its target until the current task ends, and V8 keeps a closure while it optimizes it in the background.
    yield* Effect.promise(() => expect.poll(keptChunks, { timeout: 10_000 }).toHaveLength(0))
  })
)
