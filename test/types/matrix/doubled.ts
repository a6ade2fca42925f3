/**
 * Programs that make one kind of mistake once for each name in a list. A check that finds several mistakes has a union of
 * messages, and the compiler prints a union by the name of its alias if it has one. So a message that is clear for one
 * mistake can vanish for two.
 */

export type Names = ReadonlyArray<string>

interface Kind {
  readonly write: (names: Names) => string
  /** A part of the message about `name`. */
  readonly says: (name: string) => string
}

export const preamble = `
import { Context, Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { layer as journal } from "sluice/durable/memory"
import { open } from "sluice/promise"
import * as Testing from "sluice/testing"
import { scenarios } from "sluice/testing/fast-check"
import * as z from "zod"

class A extends Schema.TaggedError<A>()("A", {}) {}
class B extends Schema.TaggedError<B>()("B", {}) {}
class Key extends Context.Service<Key, { readonly secret: string }>()("Key") {}
declare const Secret: Schema.Codec<string, string, Key, Key>
declare const flag: boolean
const define = Workflow.define("Order")
const durable = Workflow.durable("Order", { timeout: "1 day" })
`

const each = (names: Names, write: (name: string) => string, separator = ""): string => names.map(write).join(separator)
const list = (names: Names): string => each(names, (name) => `"${name}"`, ", ")
const record = (names: Names, value: (name: string) => string): string =>
  `{ ${each(names, (name) => `${name}: ${value(name)}`, ", ")} }`
const choice = (names: Names, write: (name: string) => string): string =>
  names.map(write).reduce((rest, one) => `(flag ? ${one} : ${rest})`)

const pay = '.state("Pay", Schema.Void, ["Done"]).exit("Done")'
const done = "({ to }) => to.Done()"

/** A definition whose state `Pay` goes to `Done`, after `declarations`. */
const order = (declarations = "", builder = "define"): string =>
  `class Order extends ${builder}${declarations}${pay}.start("Pay") {}\n`

/** A definition in which each name is a state that a run can start in. */
const withStates = (names: Names, builder = "define"): string =>
  `class Order extends ${builder}${each(names, (name) => `.state("${name}", Schema.Void, ["Done"])`)}.exit("Done").start(${list(names)}) {}\n`

/** A definition in which each name is an exit that `Pay` can go to. */
const withExits = (names: Names, schema = "Schema.Void"): string =>
  `class Order extends define.state("Pay", Schema.Void, ["Done", ${list(names)}]).exit("Done")${each(names, (name) => `.exit("${name}", ${schema})`)}.start("Pay") {}\n`

const failing = (names: Names): string => `() => ${choice(names, (name) => `Effect.fail(new ${name}())`)}`
const failsOrEnds = (names: Names): string => `({ to }) => Effect.as((${failing(names)})(), to.Done())`

const inDefinitions: Record<string, Kind> = {
  "an undeclared target": {
    write: (names) => `define.state("Pay", Schema.Void, ["Done", ${list(names)}]).exit("Done").start("Pay")`,
    says: (name) => `has the target '${name}', which is not declared`
  },
  "an undeclared target in .places": {
    write: (names) => `define.places({ Pay: { to: { Pay: true, ...${record(names, () => "true")} } } })`,
    says: (name) => `has the target '${name}', which is not declared`
  },
  "an undeclared fallback": {
    write: (names) => order(`.fallback([${list(names)}])`),
    says: (name) => `the fallback has the target '${name}'`
  },
  "an unreachable exit": {
    write: (names) => order(each(names, (name) => `.exit("${name}")`)),
    says: (name) => `'${name}' cannot be reached from the start`
  },
  "a state with no path to an exit": {
    write: (names) =>
      `define${pay}${each(names, (name) => `.state("${name}", Schema.Void, [])`)}.start("Pay", ${list(names)})`,
    says: (name) => `no exit can be reached from state '${name}'`
  },
  "a state that only the fallback leaves": {
    write: (names) =>
      `define.fallback(["Done"]).exit("Done")${each(names, (name) => `.state("${name}", Schema.Void, [])`)}.start(${list(names)})`,
    says: (name) => `from state '${name}'. The fallback does not count`
  },
  "a state without a target": {
    write: (names) =>
      `define.signal("Go")${each(names, (name) => `.state("${name}", Schema.Void, [])`)}.state("Pay", Schema.Void, [${list(names)}]).start("Pay")`,
    says: (name) => `state '${name}' has no target`
  },
  "a name that .places declares again": {
    write: (names) => `define${each(names, (name) => `.exit("${name}")`)}.places(${record(names, () => "{}")})`,
    says: (name) => `'${name}' is declared twice`
  },
  "a signal that .signals declares again": {
    write: (names) => `define${each(names, (name) => `.signal("${name}")`)}.signals(${record(names, () => "{}")})`,
    says: (name) => `the signal '${name}' is declared twice`
  },
  "a state with rollback": {
    write: (names) => `define.exit("Done").places(${record(names, () => "{ to: { Done: true }, rollback: true }")})`,
    says: (name) => `state '${name}' has 'rollback'`
  },
  "an initial value without a store key": {
    write: (names) => `define.store({ total: Schema.Int }, { total: 0, ...${record(names, () => "1")} })`,
    says: (name) => `the store has no key '${name}'`
  },
  "a phase without members": {
    write: (names) => order(each(names, (name) => `.phase("${name}", [])`)),
    says: (name) => `the phase '${name}' has no members`
  },
  "a rule with an undeclared name": {
    write: (names) => order(each(names, (name) => `.never({ reach: "${name}" })`)),
    says: (name) => `a rule has reach: '${name}'`
  },
  "a broken rule": {
    write: (names) =>
      `define.state("Pay", Schema.Void, [${list(names)}])${each(names, (name) => `.exit("${name}").never({ reach: "${name}" })`)}.start("Pay")`,
    says: (name) => `rule broken: '${name}' can be reached`
  }
}

const inHandlers: Record<string, Kind> = {
  "a missing handler": {
    write: (names) => `${withStates(names)}Order.implement({})`,
    says: (name) => name
  },
  "a handler for an unknown state": {
    write: (names) => `${order()}Order.implement({ Pay: ${done}, ...${record(names, () => "() => {}")} })`,
    says: (name) => `'${name}' is not a state`
  },
  "a handler in two records": {
    write: (names) =>
      `${withStates(names)}const handlers = Order.handlers(${record(names, () => done)})\nOrder.merge([handlers, handlers])`,
    says: (name) => `state '${name}' has a handler in another record`
  },
  "a handler without a transition": {
    write: (names) => `${withStates(names)}Order.implement(${record(names, () => "() => {}")})`,
    says: (name) => `state '${name}' must return a transition`
  },
  "a target that is never taken": {
    write: (names) => `${withExits(names)}Order.implement({ Pay: ${done} })`,
    says: (name) => `declares the target '${name}', but its handler never goes there`
  },
  "a transition that is not called": {
    write: (names) => `${withExits(names)}Order.task("Pay", ({ to }) => ${choice(names, (name) => `to.${name}`)})`,
    says: (name) => `instead of the transition to '${name}'`
  },
  "a transition of another definition": {
    write: (names) =>
      `${withExits(names)}class Other extends Workflow.define("Other")${pay}.start("Pay") {}
declare const foreign: Workflow.Context<typeof Order, "Pay">["to"]
Other.task("Pay", () => ${choice(names, (name) => `foreign.${name}()`)})`,
    says: (name) => `the one to '${name}' belongs to another state or definition`
  },
  "a fallback without a policy": {
    write: (names) =>
      `${order(`.fallback([${list(names)}])${each(names, (name) => `.exit("${name}")`)}`)}Order.implement({ Pay: ${done} })`,
    says: (name) => `no policy goes to the fallback '${name}'`
  },
  "a branch that is an Effect": {
    write: (names) => `${order()}Order.split("Pay", ${record(names, () => "Effect.void")})`,
    says: (name) => `branch '${name}' is an Effect`
  },
  "a branch whose schema wants a Date": {
    write: (names) =>
      `${order()}Order.split("Pay", ${record(names, () => "() => new Date()")}).journal(${record(names, () => "z.date()")})`,
    says: (name) => `branch '${name}' has a value whose schema wants a Date`
  },
  "an unknown signal": {
    write: (names) => `${order('.signal("Go")')}Order.wait("Pay", ${record(names, () => done)})`,
    says: (name) => `'${name}' is not a signal`
  },
  "an impossible error": {
    write: (names) =>
      `${order()}Order.task("Pay", ${done}).timeout("1 second").catchTags(${record(names, () => done)})`,
    says: (name) => `cannot fail with '${name}'`
  },
  "a hold with an unknown state": {
    write: (names) => `${order()}Order.implement({ Pay: ${done} }, { hold: { Pay: { until: [${list(names)}] } } })`,
    says: (name) => `'hold' names '${name}'`
  },
  "a member of a phase without a handler": {
    write: (names) =>
      `class Order extends define${each(names, (name) => `.state("${name}", Schema.Void, ["Done"])`)}.exit("Done").phase("Open", [${list(names)}]).start(${list(names)}) {}
Workflow.phase(Order, "Open", {}, (step) => step)`,
    says: (name) => `has no handler for its state '${name}'`
  },
  "a target of a phase that is never taken": {
    write: (names) =>
      `class Order extends define${pay}${each(names, (name) => `.exit("${name}")`)}.phase("Open", ["Pay"], [${list(names)}]).start("Pay") {}
Workflow.phase(Order, "Open", { Pay: ${done} }, (step) => step)`,
    says: (name) => `declares the target '${name}', but its policy never goes there`
  }
}

const inCallers: Record<string, Kind> = {
  "an undeclared error, in Workflow.layer": {
    write: (names) => `${order()}Workflow.layer(Order.implement({ Pay: ${failsOrEnds(names)} }))`,
    says: (name) => `can fail with '${name}', which is not declared`
  },
  "a missing child, in open": {
    write: (names) =>
      `${order("", "durable")}${each(names, (name) => `const child${name} = Workflow.durable("${name}", { timeout: "1 day" })${pay}.start("Pay")\n`)}const calls = Effect.orDie(Effect.all([${each(names, (name) => `child${name}.run()`, ", ")}]))
open(Order.implement({ Pay: ({ to }) => Effect.as(calls, to.Done()) }), { journal })`,
    says: (name) => `add '${name}' to 'provide'`
  },
  "an exit without a schema, in .outcome": {
    write: (names) => `${withExits(names, "Workflow.type<Blob>()")}Order.outcome()`,
    says: (name) => `the payload of the exit '${name}' has no schema`
  },
  "a payload without an arbitrary": {
    write: (names) =>
      `${order(each(names, (name) => `.signal("${name}", Workflow.type<Blob>())`))}scenarios(Order.implement({ Pay: ${done} }))`,
    says: (name) => `the payload of '${name}' has no schema`
  },
  "a stub with an impossible error": {
    write: (names) =>
      `${order()}Testing.run(Order.implement({ Pay: ${done} }), undefined, { stubs: { Pay: ${failing(names)} } })`,
    says: (name) => `fails with '${name}'`
  },
  "a migration of another workflow": {
    write: (names) =>
      `${order("", "durable")}${each(
        names,
        (name) =>
          `const from${name} = Durable.migrate(Workflow.define("${name}")${pay}.start("Pay"), Workflow.define("${name}", { version: 2 })${pay}.start("Pay"))\n`
      )}Durable.layer(Order.implement({ Pay: ${done} }), { migrations: [${each(names, (name) => `from${name}`, ", ")}] })`,
    says: (name) => `a migration is for workflow '${name}'`
  }
}

/** Each way to declare a schema that a journal must store, and how a message refers to that schema. */
const stored: Record<string, { declare: (name: string, schema: string) => string; subject: string }> = {
  exit: {
    declare: (name, schema) => `.exit("${name}", ${schema}).fallback(["${name}"])`,
    subject: "'%' has a payload"
  },
  signal: { declare: (name, schema) => `.signal("${name}", ${schema})`, subject: "the signal '%' has a payload" },
  reply: {
    declare: (name, schema) => `.signal("${name}", Schema.Void, { reply: ${schema} })`,
    subject: "the signal '%' has a reply"
  },
  event: {
    declare: (name, schema) => `.event("${name}", ${schema}, { keep: true })`,
    subject: "the event '%' has a payload"
  },
  "store key": { declare: (name, schema) => `.store({ ${name}: ${schema} })`, subject: "store key '%' has a value" }
}

const unstorable: Record<string, string> = {
  "z.date()": "whose schema wants a Date",
  "z.object({ at: z.date(), seen: z.set(z.string()) })": "whose schema wants a",
  "Workflow.type<Blob>()": "without a schema",
  Secret: "whose schema needs a service"
}

const inStorage: Record<string, Kind> = Object.fromEntries(
  Object.entries(stored).flatMap(([holder, { declare, subject }]) =>
    Object.entries(unstorable).map(([schema, reason]): [string, Kind] => [
      `${holder} with ${schema}, in .start`,
      {
        write: (names) =>
          order(
            each(names, (name) => declare(name, schema)),
            "durable"
          ),
        says: (name) => `${subject.replace("%", name)} ${reason}`
      }
    ])
  )
)

export const kinds: Readonly<Record<string, Kind>> = { ...inDefinitions, ...inHandlers, ...inCallers, ...inStorage }
