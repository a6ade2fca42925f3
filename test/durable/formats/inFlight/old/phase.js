import { Effect, Layer, Logger, Record } from "effect"
import * as Durable from "sluice/durable"
import { playRuns, service, storyOf } from "../play.ts"
import { needSql } from "../situations.ts"
import { workflows } from "./workflows.js"

/** Plays a phase in 0.12.0. The caller then kills the process, and never closes the scope. */
export const playPhase = (phase, hasSql) =>
  Effect.gen(function* () {
    service.isUpgraded = phase === "after"
    const chosen = Record.filter(workflows, (_, name) => hasSql || !needSql.includes(name))
    const layers = Object.values(chosen).map(({ definition, workers }) =>
      phase === "whileDown" ? Durable.client(definition) : workers
    )
    const services = yield* Layer.build(Layer.mergeAll(...layers))
    const definitions = Record.map(chosen, ({ definition }) => definition)
    const story = yield* Effect.provide(playRuns(definitions, phase), services)
    // A join only parks after five seconds.
    if (phase !== "before") return story
    yield* Effect.sleep("7 seconds")
    return yield* storyOf(Object.keys(definitions))
  }).pipe(Effect.provide(Logger.layer([])))
