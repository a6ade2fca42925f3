/** Rejects mistakes that involve unusual names, such as numbers or `constructor`. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { Inherited, split, wait } from "../right/names.ts"
import { Batch } from "../right/values.ts"

declare const any: string
const table = Workflow.define("Names").state("A", Schema.Void, ["End"]).exit("End", Schema.Void)
export const state = table.state(any, Schema.Void, ["End"]) // expect: 'string', 'a name has the type string'
export const exit = table.exit(any, Schema.Void) // expect: 'string', 'a name has the type string'
export const signal = table.signal(any, Schema.Void) // expect: 'string', 'a name has the type string'
export const target = table.state("B", Schema.Void, [any]).start("A", "B") // expect: "'B'", 'has a target of type string'
export const start = table.start(any) // expect: 'string', '"A"'
export const star = Workflow.define("Star").state("*", Schema.Void, ["End"]).exit("End", Schema.Void).start("*") // expect: "'*' cannot be the name"
export const empty = table.state("", Schema.Void, ["End"]).start("A", "") // expect: "'' cannot be the name"
export const proto = table.state("__proto__", Schema.Void, ["End"]).start("A", "__proto__") // expect: "'__proto__' cannot be the name"

// A numeric key counts as the name with the same digits.
export const numbers = Inherited.implement({
  constructor: wait,
  toString: split,
  1: ({ to }) => to.valueOf(""),
  2: () => 1 // expect: "'2' is not a state"
})

export const twice = Batch.split("Work", { a: () => 1, b: () => 2 })
  .undo({ a: () => {} })
  .undo({ b: () => {}, a: () => {} }) // expect: "'Work'", "'a' twice"
const each = Batch.forEach(
  "Work",
  ({ payload }) => payload,
  ({ item }) => item
).undo(() => {})
export const twiceEach = each.undo(() => {}) // expect: "'undo' does not exist"
export const numberOfAnotherType = Inherited.implement({
  constructor: wait,
  toString: split,
  1: () => 1 // expect: "'1'", 'must return a transition'
})

// Names that every object inherits, such as `valueOf`, are checked like any other.
class Objects extends Workflow.define("Objects")
  .signal("hasOwnProperty", Schema.String)
  .state("valueOf", Schema.String, ["hasOwnProperty"])
  .state("hasOwnProperty", Schema.Number, ["isPrototypeOf"])
  .exit("isPrototypeOf", Schema.Number)
  .start("valueOf") {}

export const objects = Objects.implement({
  valueOf: ({ to }) => to.typo(), // expect: "'typo'"
  hasOwnProperty: ({ to }) => to.typo() // expect: "'typo'"
})
export const signalOfObject = Objects.wait("valueOf", {
  hasOwnProperty: ({ to }) => to.typo() // expect: "'typo'"
})
export const exitOfObject = Objects.task(
  "valueOf",
  Workflow.call(Objects, () => "", {
    isPrototypeOf: ({ to }) => to.typo() // expect: "'typo'"
  })
)
export const branchOfObject = Objects.split("valueOf", {
  isPrototypeOf: ({ payload }) => payload.typo // expect: "'typo'"
})
