/** The OpenTelemetry SDK exports a run's spans with the right parents, attributes and statuses. */
import * as OtelTracer from "@effect/opentelemetry/OtelTracer"
import { expect, it } from "@effect/vitest"
import { context, SpanStatusCode, trace } from "@opentelemetry/api"
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks"
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from "@opentelemetry/sdk-trace-base"
import { Effect, Fiber } from "effect"
import { Join } from "sluice"
import { onTestFinished } from "vitest"
import { failAfter, settle, succeedAfter } from "../../../support/runs.ts"
import { Trial, trialOf } from "./trial.ts"

const race = trialOf(
  Trial.split("Work", {
    fails: () => Effect.withSpan(failAfter(1, "bad"), "own span"),
    wins: () => Effect.map(succeedAfter(2, 1), () => trace.getTracer("driver").startSpan("query").end()),
    loses: () => Effect.never
  }).join(Join.any, ({ to }) => to.Next(1))
)

it.effect.each([false, true])("a race's spans do not depend on whether the run is also observed (%s)", (isObserved) =>
  Effect.gen(function* () {
    const exporter = new InMemorySpanExporter()
    context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable())
    trace.setGlobalTracerProvider(new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }))
    onTestFinished(() => {
      context.disable()
      trace.disable()
    })
    const run = Effect.gen(function* () {
      if (isObserved) yield* Fiber.join((yield* race.fork("x", { id: "1" })).fiber)
      else yield* race.run("x", { id: "1" })
    })
    yield* settle(Effect.provide(run, OtelTracer.layerGlobal))

    const spans = exporter.getFinishedSpans()
    const rows = spans.map(({ attributes, name, parentSpanContext, status }) => [
      name,
      spans.find((span) => span.spanContext().spanId === parentSpanContext?.spanId)?.name,
      status.code === SpanStatusCode.ERROR,
      Object.fromEntries(Object.entries(attributes).filter(([key]) => /^(workflow|error)\./.test(key)))
    ])
    const ofRun = { "workflow.name": "Trial", "workflow.run.id": "1" }
    const work = { ...ofRun, "workflow.state": "Work" }
    const next = { ...ofRun, "workflow.state": "Next" }
    expect(rows).toEqual([
      ["own span", "branch fails", true, {}],
      ["branch fails", "attempt Work", true, { ...work, "workflow.branch": "fails", "error.type": "Boom" }],
      ["query", "branch wins", false, {}],
      ["branch wins", "attempt Work", false, { ...work, "workflow.branch": "wins" }],
      ["branch loses", "attempt Work", false, { ...work, "workflow.branch": "loses" }],
      ["attempt Work", "state Work", false, { ...work, "workflow.attempt": 1 }],
      ["state Work", "run Trial", false, { ...work, "workflow.target": "Next" }],
      ["attempt Next", "state Next", false, { ...next, "workflow.attempt": 1 }],
      ["state Next", "run Trial", false, { ...next, "workflow.target": "Done" }],
      ["run Trial", undefined, false, { ...ofRun, "workflow.exit": "Done" }]
    ])
  })
)
