/** Every options object rejects a key that is not an option, unless its value is `undefined`. */
import { registerHooks } from "node:module"
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Record } from "effect"
import { InvalidOptions, WorkflowDefinitionError } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open, work } from "sluice/promise"
import {
  DurableOrder,
  durableOrder,
  durableWaiting,
  durably,
  dying,
  Order,
  order,
  pay,
  rejecting,
  throwing
} from "./optionCases.ts"

// Only workerd has this module, and the options are checked before its class is used.
const hooks = registerHooks({
  resolve: (name, context, next) =>
    next(name === "cloudflare:workers" ? "data:text/javascript,export class DurableObject {}" : name, context)
})
const ObjectJournal = await import("sluice/durable/cloudflare").finally(() => hooks.deregister())

const harmless = { region: undefined, [Symbol("metadata")]: 1 }
const unknown = { region: "eu" }
const message = /unknown option 'region': the options are `\w+`/

const makeObject = (options: object) => ObjectJournal.make(() => Durable.layer(durableOrder), { ...options })

it.for(Object.entries({ ...throwing, "durable/cloudflare.make": makeObject }))(
  "%s throws for an unknown option",
  ([, use]) => {
    use(harmless)
    expect(() => use(unknown)).toThrow(message)
  }
)

it.for(Object.entries(dying))("%s dies of an unknown option", async ([, use]) => {
  await Effect.runPromise(Effect.scoped(use(harmless)))
  const exit = await Effect.runPromiseExit(Effect.scoped(use(unknown)))
  expect(Exit.isFailure(exit) && Cause.hasDies(exit.cause) && Cause.pretty(exit.cause)).toMatch(message)
})

it.for(Object.entries(rejecting))("%s is rejected for an unknown option", async ([, use]) => {
  await use(harmless)
  await expect(use(unknown)).rejects.toThrow(message)
})

describe("the error", () => {
  it("names the workflow, the state and every unknown key, and lists the options", () => {
    const settings: object = { retries: 3, backoff: 5 }
    expect(() => pay.retry({ ...settings })).toThrow(
      new WorkflowDefinitionError({
        workflow: "Order",
        problems: [
          "state 'Pay': `.retry` has unknown options 'retries', 'backoff': the options are `times`, `delay`, `maxDelay`, `schedule`, `while`, `until`"
        ]
      })
    )
  })

  it.for(["constructor", "toString", "__proto__", "origin"])("is also raised for the key '%s'", async (key) => {
    const options: object = JSON.parse(`{ "${key}": "x" }`)
    await expect(Effect.runPromise(order.run(undefined, options))).rejects.toThrow(`unknown option '${key}'`)
  })

  it.for(["o-1", true])("says that %s is not an object", async (options) => {
    // The cast stands for JavaScript.
    await expect(Effect.runPromise(order.run(undefined, options as never))).rejects.toThrow(
      `a ${typeof options} in place of an object: the options are \`id\``
    )
  })

  it("comes before a run is started, signalled or cancelled", async () => {
    await using runs = await open(durableWaiting, { journal: MemoryJournal.layer })
    await runs.start(undefined, { id: "o" })
    const more: object = unknown
    await expect(runs.start(undefined, { id: "n", ...more })).rejects.toThrow(InvalidOptions)
    await expect(runs.signal("o", { signal: "Go", ...more })).rejects.toThrow(InvalidOptions)
    await expect(runs.cancel("o", { ...more })).rejects.toThrow(InvalidOptions)
    await runs.signal("o", { signal: "Go" })
    expect(await runs.wait("o")).toMatchObject({ _tag: "Done" })
    expect(await runs.list()).toHaveLength(1)
  })

  it("comes before `open` or `work` builds the journal", async () => {
    const options = { journal: Layer.effect(Durable.Journal, Effect.die("built")), ...unknown }
    await expect(open(durableOrder, options)).rejects.toThrow(message)
    await expect(open.client(DurableOrder, options)).rejects.toThrow(message)
    await expect(work(durableOrder, options)).rejects.toThrow(message)
  })
})

describe("correct programs", () => {
  it("a worker and a client can share one object of options", async () => {
    const settings = { keep: { done: "7 days" }, concurrency: 5, migrations: [] } as const
    const layers = Layer.merge(
      Durable.group().add(durableOrder, settings).client,
      Durable.client(DurableOrder, settings)
    )
    await Effect.runPromise(Effect.provide(Durable.list(DurableOrder), Layer.provide(layers, MemoryJournal.layer)))

    const options = { ...settings, journal: MemoryJournal.layer }
    await work(durableOrder, options)
    await using _worker = await open(durableOrder, options)
    await using client = await open.client(DurableOrder, options)
    expect(await client.wait(await client.start())).toMatchObject({ _tag: "Done" })
  })

  it("`Durable.client` can be a callback, which also gets an index or a key", () => {
    const clients = [...[DurableOrder].map(Durable.client), Record.map({ DurableOrder }, Durable.client).DurableOrder]
    expect(clients.map(Layer.isLayer)).toEqual([true, true])
  })

  it("JavaScript can pass `false` for no options, or use a function as a callback", async () => {
    await using runs = await open(durableOrder, { journal: MemoryJournal.layer })
    const ids = [await runs.start(undefined, false as never), await runs.start()]
    expect(await Promise.all(ids.map<unknown>(runs.wait as never))).toMatchObject([{ _tag: "Done" }, { _tag: "Done" }])
  })

  it("`open` passes on the options that a class computes", async () => {
    class Settings {
      readonly journal = MemoryJournal.layer
      get concurrency() {
        return -1
      }
    }
    await expect(open(durableOrder, new Settings())).rejects.toThrow("concurrency must be")
  })

  it("an options object can be changed and reused before the first Effect has run", async () => {
    const options = { limit: 1 }
    const limited = Durable.history(DurableOrder, "o", options)
    options.limit = 2
    const ended = Effect.andThen(Durable.signal(DurableOrder, "o", { signal: "Go" }), Durable.wait(DurableOrder, "o"))
    let count = 0
    await Effect.runPromise(durably(Effect.map(Effect.andThen(ended, limited), (visits) => (count = visits.length))))
    expect(count).toBe(1)
  })

  it("a retry's options may be members of a class, and its conditions may return Effects", async () => {
    class Patience {
      readonly #times = 2
      get times() {
        return this.#times
      }
      while() {
        return Effect.succeed(this.#times > 0)
      }
    }
    let calls = 0
    const Pay = Order.task("Pay", ({ to }) => Effect.as(Effect.fail(++calls), to.Done())).retry(new Patience())
    expect(await Effect.runPromise(Effect.flip(Order.implement({ Pay }).run()))).toBe(3)
  })

  it("a retry with a condition reads `times` when it runs, so settings may be loaded after the workflow", async () => {
    let calls = 0
    const settings = { times: 0, while: () => true }
    const Pay = Order.task("Pay", ({ to }) => Effect.as(Effect.fail(++calls), to.Done())).retry(settings)
    const retrying = Order.implement({ Pay })
    settings.times = 3
    expect(await Effect.runPromise(Effect.flip(retrying.run()))).toBe(4)
  })
})
