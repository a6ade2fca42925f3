/** Plays one script of signals against a workflow, in memory or in a journal. */
import { Effect, Fiber, Latch, Layer, Logger, Schema, type Scope } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { encodedJournal } from "../../../../src/durable/journal/encodedJournal.ts"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { abruptly, boot } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { passing } from "../../../support/processes.ts"
import { memoryJournal, type Open, storedJournal } from "../../kinds.ts"

/** Stands in for the type of any definition whose first state has no payload. */
class Some extends Workflow.durable("Some", { timeout: Infinity })
  .signal("Some", Schema.Int, { reply: Schema.String })
  .state("First", Schema.Void, ["Done"])
  .exit("Done")
  .start("First") {}
const some = Some.implement({ First: ({ to }) => to.Done() })

export interface Program {
  readonly Definition: unknown
  readonly workflow: unknown
}

export interface Player {
  /** Returns once each signal is stored. Its payload is its index, and its reply or error appears in `replies`. */
  send(...signals: ReadonlyArray<string>): Effect.Effect<void, never, Scope.Scope>
  readonly replies: ReadonlyArray<unknown>
  readonly state: Effect.Effect<string, unknown>
  /** Runs an Effect while no worker is running. In memory, it only runs the Effect. */
  whileDown(effect: Effect.Effect<unknown, never, Scope.Scope>): Effect.Effect<void, unknown, Scope.Scope>
  /** Begins a shutdown, and runs an Effect half a second later. The next worker starts when both have ended. */
  duringShutdown(effect: Effect.Effect<unknown, never, Scope.Scope>): Effect.Effect<void, unknown, Scope.Scope>
}

type Script<A> = (player: Player) => Effect.fn.Return<A, unknown, Scope.Scope>
type Send = (name: "Some", payload: number) => Effect.Effect<unknown, { readonly _tag: string }>

/** `stored` opens when a signal is on its way to the run, so that the next one cannot overtake it. */
const makePlayer = (signal: Send, stored: Latch.Latch | undefined): Pick<Player, "send" | "replies"> => {
  const replies: Array<unknown> = []
  const sendOne = Effect.fnUntraced(function* (name: string) {
    const index = replies.push("pending") - 1
    const sending = Effect.match(signal(untyped(name), index), {
      onSuccess: (reply) => (replies[index] = reply),
      onFailure: ({ _tag }) => (replies[index] = _tag)
    })
    stored?.closeUnsafe()
    const sender = yield* Effect.forkScoped(sending, { startImmediately: true })
    if (stored !== undefined) yield* Effect.raceFirst(stored.await, Fiber.await(sender))
  })
  return { replies, send: (...names) => Effect.forEach(names, sendOne, { discard: true }) }
}

const playInMemory = Effect.fnUntraced(function* <A>({ Definition, workflow }: Program, script: Script<A>) {
  const { signal, state } = yield* Effect.provide(
    untyped<typeof Some>(Definition).fork(),
    inMemoryLayer(untyped<typeof some>(workflow))
  )
  const duringShutdown: Player["duringShutdown"] = (effect) => Effect.asVoid(Effect.delay(effect, 500))
  const player = { ...makePlayer(signal, undefined), state, whileDown: Effect.asVoid, duringShutdown }
  return yield* Effect.gen(() => script(player))
})

/** How a parent calls the workflow, if it is played as a child. */
type Role = "branch" | "item"

const parentOf = (Child: typeof Some, role: Role | undefined) => {
  class Parent extends Workflow.durable("Parent", { timeout: Infinity })
    .state("Call", Schema.Void, ["Done"])
    .exit("Done")
    .start("Call") {}
  const Call =
    role === "item"
      ? Parent.forEach(
          "Call",
          () => [1],
          Workflow.call(Child, () => undefined)
        ).join(Join.all, ({ to }) => to.Done())
      : Parent.split("Call", { child: Workflow.call(Child, () => undefined) }).join(Join.all, ({ to }) => to.Done())
  return { Parent, parent: Parent.implement({ Call }) }
}

export const playInJournal = Effect.fnUntraced(function* <A>(
  open: Open,
  { Definition, workflow }: Program,
  script: Script<A>,
  role?: Role
) {
  const isChild = role !== undefined
  const D = untyped<typeof Some>(Definition)
  const stored = Latch.makeUnsafe()
  const journal = yield* open
  const { send } = journal
  Object.assign(journal, { send: ((...args) => Effect.tap(send(...args), stored.open)) satisfies typeof send })
  const inJournal = Layer.succeed(Durable.Journal, journal)
  const { Parent, parent } = parentOf(D, role)
  const own = Durable.layer(untyped<typeof some>(workflow), abruptly)
  const workers = boot(Layer.provide(isChild ? Layer.provideMerge(Durable.layer(parent), own) : own, inJournal))
  let stop = yield* workers
  const clients = Layer.provideMerge(Layer.merge(Durable.client(D), Durable.client(Parent)), inJournal)
  const asClient = Effect.provide(yield* Layer.build(clients))
  yield* isChild ? asClient(Durable.start(Parent, undefined)) : asClient(Durable.start(D, undefined))
  const listed = Effect.delay(asClient(Durable.list(D)), 20)
  const { id } = (yield* Effect.repeat(listed, { until: ({ length }) => length > 0 }))[0]!
  const whileDown: Player["whileDown"] = Effect.fnUntraced(function* (effect) {
    yield* stop
    yield* effect
    stop = yield* workers
  })
  const duringShutdown: Player["duringShutdown"] = Effect.fnUntraced(function* (effect) {
    yield* Effect.all([stop, Effect.delay(effect, 500)], { concurrency: 2 })
    stop = yield* workers
  })
  const state = Effect.map(asClient(Durable.get(D, id)), ({ state }) => String(state))
  const player = makePlayer((name, payload) => asClient(D.signal(id, name, payload)), stored)
  return yield* Effect.gen(() => script({ ...player, state, whileDown, duringShutdown }))
})

/** Each read and write takes a millisecond, so that the run is often between two steps when a signal arrives. */
const slowed = (journal: Durable.Journal): Durable.Journal => {
  const { commit, find, inbox } = journal
  return Object.assign(journal, {
    commit: (...args) => Effect.delay(commit(...args), 1),
    find: (...args) => Effect.delay(find(...args), 1),
    inbox: (...args) => Effect.delay(inbox(...args), 1)
  } satisfies Partial<Durable.Journal>)
}

const slowJournal = Effect.map(memoryJournal, Effect.map(slowed))

const codec = { encode: (text: string) => `<${text}>`, decode: (text: string) => text.slice(1, -1) }

const journals = {
  "an encrypted journal": Effect.map(
    memoryJournal,
    Effect.map((journal) => encodedJournal(journal, codec))
  ),
  "a journal": memoryJournal,
  "a slow journal": slowJournal,
  "a child in a slow journal": slowJournal,
  "a forEach item in a slow journal": slowJournal,
  "browser storage": storedJournal
}

export type Place = "memory" | keyof typeof journals

const roles: Partial<Record<Place, Role>> = {
  "a child in a slow journal": "branch",
  "a forEach item in a slow journal": "item"
}

/** Plays in virtual time. */
export const playIn = <A>(place: Place, program: Program, script: Script<A>): Promise<A> =>
  Effect.gen(function* () {
    if (place === "memory") return yield* playInMemory(program, script)
    return yield* playInJournal(yield* journals[place], program, script, roles[place])
  }).pipe(Effect.scoped, Effect.provide(Logger.layer([])), passing, Effect.runPromise)
