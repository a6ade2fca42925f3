/** Finds out which builder and handler methods scenarios use, by building their programs against a fake of the API. */
import { Layer, Predicate } from "effect"
import { vi } from "vitest"
import type { Life } from "../life/Life.ts"
import { application } from "../program/application.ts"
import { type Business, Program } from "../program/Program.ts"
import { Durable, Workflow } from "../program/untyped.ts"
import { Process, World } from "../world/World.ts"

/** The interface that a method returns, unless it returns its own. */
const returnTypes: Record<string, string> = {
  ...{ define: "Builder", durable: "Builder", start: "Definition", activity: "Activity" },
  ...{ split: "Split", perform: "Split", forEach: "ForEach" },
  ...{ task: "Task", poll: "Task", wait: "Task", join: "Task" }
}

const recorder =
  (methods: Set<string>, owner: string, method: string) =>
  (...[first, second, , fourth]: ReadonlyArray<unknown>): object => {
    methods.add(`${owner}.${method}`)
    if (method === "join") methods.add(`Join.${Object(first)._tag}`)
    if (method === "implement") Object(second).policy?.(fake(methods, "Task"))
    if (method === "phase" && Predicate.isFunction(fourth)) fourth(fake(methods, "PhaseStep"))
    if (method === "policy")
      for (const policy of [first, ...Object.values(Object(first))].filter(Predicate.isFunction))
        policy(fake(methods, "Branch"))
    return fake(methods, returnTypes[method] ?? owner)
  }

/** The fake is a class, because a definition extends what `start` returns. */
const fake = (methods: Set<string>, owner: string): object =>
  new Proxy(class {}, {
    get: (target, name) => (name === "prototype" ? target.prototype : recorder(methods, owner, String(name)))
  })

/** Returns names in the format of `taughtMethods`. */
export const generatedMethods = (lives: ReadonlyArray<Life>): ReadonlySet<string> => {
  const methods = new Set<string>()
  const original = { ...Workflow }
  using _ = vi.spyOn(Durable, "layer").mockReturnValue(Layer.empty)
  try {
    for (const name of Object.keys(original)) Object.assign(Workflow, { [name]: recorder(methods, "Workflow", name) })
    for (const life of lives) {
      // The cast is sound because only handlers use the other members, and no handler is called.
      const business = { world: new World(life), books: { layer: () => Layer.empty } } as unknown as Business
      application(new Program(business, { steps: life.steps, version: 1 }, new Process(0)))
    }
  } finally {
    Object.assign(Workflow, original)
  }
  return methods
}
