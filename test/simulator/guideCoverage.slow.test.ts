/** Keeps a feature from entering the guide without entering the simulator. Most bugs hide in forms that it never plays. */
import { Array } from "effect"
import { expect, it } from "vitest"
import { generatedMethods } from "./guide/generatedMethods.ts"
import { taughtMethods } from "./guide/taughtMethods.ts"
import { generate } from "./life/generate.ts"

/** The methods that the simulator need not use, each with its reason. */
const exceptions = {
  "Builder.never": "It only rejects a definition, and has no effect on a run.",
  "Definition.run": "It is a client's call, which starts a run and waits. The simulated client uses `Durable.start`.",
  "Workflow.now": "It only reads the clock. Simulated handlers read the same virtual time from their world.",
  "Workflow.outline": "It only describes a definition, and has no effect on a run."
}

// A `Durable.group` would reject the fake workflows.
const methodsOf = (without: ReadonlyArray<string>) =>
  generatedMethods(Array.makeBy(200, (n) => generate(n, { journal: "memory", without: [...without, "group"] })))

it("the simulator generates every builder and handler method that the guide's durable programs use", () => {
  const taught = [...taughtMethods()].sort()
  const missingFrom = (generated: ReadonlySet<string>) => taught.filter((method) => !generated.has(method))
  expect(missingFrom(methodsOf([]))).toEqual(Object.keys(exceptions))
  // An empty list of taught methods, or a fake that reports too much, must not pass.
  expect(missingFrom(methodsOf(["activity"]))).toEqual(expect.arrayContaining(["Activity.undo", "Workflow.perform"]))
})
