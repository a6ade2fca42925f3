/** A durable run joins the trace in which it was started, under the span that Effect would choose as a parent. */
import { expect, it } from "@effect/vitest"
import { Context, Effect, Option, Tracer } from "effect"
import * as Durable from "sluice/durable"
import { boot, Order, orderAfter, orderOf, play } from "../../support/business.ts"
import { Spans } from "../../support/spans.ts"

const annotations = Context.make(Tracer.DisablePropagation, true)
const start = Durable.start(Order, "ada", { id: "o" })
const skipped = Effect.withSpan("skipped", { annotations })
const inRequest = Effect.withSpan("request")
const external = Tracer.externalSpan({ traceId: "far", spanId: "away", annotations })

it.live.each([
  ["a request", start.pipe(inRequest), true],
  ["a skipped span in a request", start.pipe(skipped, inRequest), true],
  ["two skipped spans in a request", start.pipe(skipped, skipped, inRequest), true],
  [
    "a span without tracing in a request",
    start.pipe(Effect.withSpan("off"), Effect.withTracerEnabled(false), inRequest),
    true
  ],
  ["only a skipped span", start.pipe(skipped), false],
  ["a skipped span of another process", Effect.withParentSpan(start, external), false]
] as const)(
  "a run that starts under %s is sampled, and has the request as its parent if there is one",
  ([, starting, hasRequest]) =>
    play(function* ({ bank }) {
      const spans = new Spans()
      yield* Effect.withTracer(boot(Durable.layer(orderOf(bank))), spans.tracer)
      yield* Effect.withTracer(starting, spans.tracer)
      expect(yield* orderAfter("1 minute")).toMatchObject({ status: "done" })

      const request = spans.all.find(({ name }) => name === "request")
      const run = spans.all.find(({ name }) => name.includes("Order"))!
      expect(request !== undefined).toBe(hasRequest)
      expect(run.sampled).toBe(true)
      expect(Option.getOrUndefined(run.parent)?.spanId).toBe(request?.spanId)
    })
)
