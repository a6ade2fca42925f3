/**
 * A separate workflow whose signals all have `early: "drop"`. `Answer` leads through a state that returns
 * immediately to one that handles `Say` and `Bye`, and `Bye` leads back. Each signal also exists as a request. Its
 * payload is a number, which the handler adds to a list in the store.
 */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { burstStep } from "../life/Life.ts"
import type { Process, World } from "../world/World.ts"
import type { AnyLayer, Definition } from "./untyped.ts"

const plain = { payload: Schema.Int, early: "drop" } as const
const request = { ...plain, reply: Schema.Int } as const

const define = ({ suffix }: World) =>
  class extends Workflow.durable(`Line${suffix}` as "Line", { timeout: Number.POSITIVE_INFINITY })
    .signals({ Answer: plain, Say: plain, Bye: plain })
    .signals({ AnswerRequest: request, SayRequest: request, ByeRequest: request })
    .store({ handled: Schema.Array(Schema.Int) }, { handled: [] })
    .state("Dialing", Schema.Void, ["Connecting", "Ended"])
    .state("Connecting", Schema.Void, ["Talking"])
    .state("Talking", Schema.Void, ["Dialing"])
    .exit("Ended", Schema.Void)
    .start("Dialing") {}

interface SignalContext {
  readonly signal: number
  readonly store: { append(key: "handled", n: number): Effect.Effect<unknown> }
}

const layerOf = (Line: ReturnType<typeof define>, world: World, process: Process) => {
  const handle = <A>({ signal, store }: SignalContext, millis: number, result: A): Effect.Effect<A> =>
    Effect.gen(function* () {
      world.log(`worker ${process.slot} handles signal ${signal}`)
      world.onMoment("answer", burstStep, process)
      if (millis > 0) yield* Effect.sleep(millis)
      yield* store.append("handled", signal)
      return result
    })
  const line = Line.implement({
    Dialing: Line.wait("Dialing", {
      Answer: (context) => handle(context, 200, context.to.Connecting()),
      AnswerRequest: (context) => handle(context, 0, context.to.Connecting().reply(context.signal))
    }).after("30 days", ({ to }) => to.Ended()),
    Connecting: ({ to }) => to.Talking(),
    Talking: Line.wait("Talking", {
      Say: (context) => handle(context, 0, context.stay()),
      SayRequest: (context) => handle(context, 50, context.stay(context.signal)),
      Bye: (context) => handle(context, 0, context.to.Dialing()),
      ByeRequest: (context) => handle(context, 200, context.to.Dialing().reply(context.signal))
    })
  })
  return Durable.layer(line, { shutdownTimeout: world.life.grace })
}

export interface Line {
  readonly definition: Definition
  readonly layer: (process: Process) => AnyLayer
}

export const defineLine = (world: World): Line => {
  const Line = define(world)
  // The casts only remove types. The journal is provided at run time.
  return {
    definition: Line as unknown as Definition,
    layer: (process) => layerOf(Line, world, process) as unknown as AnyLayer
  }
}
