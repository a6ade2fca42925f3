/** A handle has `events` only if `fork` was given `{ events: true }`. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

class Door extends Workflow.define("Door").state("Shut", Schema.Int, ["Open"]).exit("Open").start("Shut") {}

const door = Door.implement({ Shut: ({ to }) => to.Open() })

declare const isWatched: boolean

export const asked = Effect.map(door.fork(1, { events: true }), (run) => run.events)
export const askedOfDefinition = Effect.map(Door.fork(1, { id: "d", events: true }), (run) => run.events)
export const notAsked = Effect.map(door.fork(1), (run) => run.events) // expect: "'events'", "RunHandle"
export const notAskedOfDefinition = Effect.map(Door.fork(1, { id: "d" }), (run) => run.events) // expect: "'events'", "RunHandle"
export const perhapsAsked = Effect.map(door.fork(1, { events: isWatched }), (run) => run.events) // expect: "'events'", "RunHandle"
export const askedOfRun = door.run(1, { events: true }) // expect: "'events'"
