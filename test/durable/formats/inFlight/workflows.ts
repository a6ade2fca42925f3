/** The workflows of `old/workflows.js`, changed as the changelog says. */
import { Effect, Layer, Record, Schedule, Schema, Stream } from "effect"
import { SqlClient } from "effect/sql"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { itemsOf, playRuns, request } from "./play.ts"

/** The cast is sound because nothing depends on the type of a name. It gives the workflows of one shape one type. */
const durable = (name: string) => Workflow.durable(name as "Any", { timeout: "100 days" }).signal("Go")

const ask = (what: string) => (context: Parameters<typeof request>[0]) => request(context, what)

const briefly = { grace: "100 millis", retry: { times: 0 } } as const

interface Ported<R = never> {
  readonly definition: object
  readonly workers: Layer.Layer<never, unknown, Durable.Journal | R>
}

const order = (name: string): Ported => {
  const Order = durable(name)
    .failure(Schema.Unknown)
    .state("Reserve", Schema.Void, ["Pay"])
    .state("Pay", Schema.Void, ["Notify"])
    .state("Notify", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Reserve")
  const workflow = Order.implement({
    Reserve: Order.task("Reserve", (c) => Effect.as(request(c, "reserve"), c.to.Pay())).undo(ask("release"), briefly),
    Pay: Order.task("Pay", (c) => Effect.as(request(c, "pay"), c.to.Notify())).undo(ask("refund"), briefly),
    Notify: (c) => Effect.as(request(c, "notify"), c.to.Ship()),
    Ship: (c) => Effect.as(request(c, "ship"), c.to.Confirm()),
    Confirm: Order.wait("Confirm", { Go: ({ to }) => to.Done() })
  })
  return { definition: Order, workers: Durable.layer(workflow) }
}

/** Returns a workflow that has the state `Work`, and then waits in `Confirm`, with the handlers that several share. */
const shape = (name: string) => {
  const D = durable(name)
    .failure(Schema.Unknown)
    .state("Work", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work")
  return {
    D,
    Confirm: D.wait("Confirm", { Go: ({ to }) => to.Done() }),
    pay: D.task("Work", (c) => Effect.as(request(c, "pay"), c.to.Confirm())),
    trip: D.split("Work", {
      air: (c) => Effect.delay(request(c, "book air"), "300 millis"),
      hotel: (c) => Effect.delay(request(c, "book hotel"), "3 seconds")
    }).journal({ air: Schema.Void, hotel: Schema.Void })
  }
}

const branches = (name: string): Ported => {
  const { Confirm, D, trip } = shape(name)
  const Work = trip
    .undo({ air: ask("cancel air"), hotel: ask("cancel hotel") }, briefly)
    .join(Join.all, ({ to }) => to.Confirm())
  return { definition: D, workers: Durable.layer(D.implement({ Work, Confirm })) }
}

const receipt = (name: string): Ported => {
  const D = durable(name)
    .failure(Schema.Unknown)
    .state("Pay", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.String, ["Done"])
    .exit("Done")
    .start("Pay")
  const Pay = D.task("Pay", (c) => Effect.as(request(c, "pay"), c.to.Confirm("receipt 7"))).undo((c) =>
    request(c, `refund ${c.result?.payload}`)
  )
  const Confirm = D.wait("Confirm", { Go: ({ to }) => to.Done() })
  return { definition: D, workers: Durable.layer(D.implement({ Pay, Confirm })) }
}

const itemsWithReceipts = (name: string): Ported => {
  const { Confirm, D } = shape(name)
  const Work = D.forEach(
    "Work",
    () => ["a", "b", "c"],
    (c) => Effect.as(request(c, `pay ${c.item}`), `receipt ${c.item}`),
    { concurrency: 1 }
  )
    .journal(Schema.String)
    .undo((c) => request(c, `refund ${c.item} with ${c.result}`))
    .join(Join.all, ({ to }) => to.Confirm())
  return { definition: D, workers: Durable.layer(D.implement({ Work, Confirm })) }
}

const secondVersion = (name: string) =>
  Workflow.durable(name as "Any", { timeout: "100 days", version: 2 })
    .signal("Go")
    .failure(Schema.Unknown)
    .state("Work", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work")

/**
 * A compensation that followed a join or a catch has left its state, so a migration undoes the stored steps. All stored
 * runs are past `Work`, so its new handler does not matter.
 */
const moved =
  (undo: string) =>
  (name: string): Ported => {
    const D = secondVersion(name)
    const workflow = D.implement({
      Work: ({ to }) => to.Confirm(),
      Confirm: D.wait("Confirm", { Go: ({ to }) => to.Done() })
    })
    const migrations = [Durable.migrate(shape(name).D, D, { undo: { Work: ask(undo) } })]
    return { definition: D, workers: Durable.layer(workflow, { migrations }) }
  }

const caught = (name: string): Ported => {
  const { Confirm, D, pay } = shape(name)
  const Work = pay.catch((c) => Effect.as(request(c, "voucher"), c.to.Confirm()))
  return { definition: D, workers: Durable.layer(D.implement({ Work, Confirm })) }
}

const undoneAndCaught = (name: string): Ported => {
  const { Confirm, D, pay } = shape(name)
  const Work = pay.undo(ask("refund"), briefly).catch((c) => Effect.as(request(c, "voucher"), c.to.Confirm()))
  return { definition: D, workers: Durable.layer(D.implement({ Work, Confirm })) }
}

const hedge = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.race(work, Effect.delay(work, "500 millis"))

const hedged = (name: string): Ported => {
  const { Confirm, D, pay } = shape(name)
  return { definition: D, workers: Durable.layer(D.implement({ Work: pay.guard(hedge), Confirm })) }
}

const hedgedWithUndo = (name: string): Ported => {
  const { Confirm, D, pay } = shape(name)
  const Work = pay.undo(ask("refund"), briefly).guard(hedge)
  return { definition: D, workers: Durable.layer(D.implement({ Work, Confirm })) }
}

const activity = (name: string): Ported => {
  const { Confirm, D } = shape(name)
  const charge = Workflow.activity((item: string, c) => request(c, `pay ${item}`), Schema.Void).undo(
    (c) => request(c, `refund ${c.input}`),
    briefly
  )
  const Work = Workflow.perform(D, "Work", { lamp: charge.with(() => "lamp") }).join(Join.all, ({ to }) => to.Confirm())
  return { definition: D, workers: Durable.layer(D.implement({ Work, Confirm })) }
}

const caughtItems = (name: string): Ported => {
  const { Confirm, D } = shape(name)
  const Work = D.forEach(
    "Work",
    ({ run }) => itemsOf(run.id),
    (c) => request(c, `pay ${c.item}`),
    { concurrency: 1, name: ({ item }) => item }
  )
    .journal(Schema.Void)
    .policy((item) => item.catch((c) => request(c, `voucher ${c.item}`)))
    .join(Join.all, ({ to }) => to.Confirm())
  return { definition: D, workers: Durable.layer(D.implement({ Work, Confirm })) }
}

type Item = string | { readonly label: string }

const labelOf = ({ item }: { readonly item: Item }): string => (typeof item === "string" ? item : item.label)

const listed =
  (toItem: (label: string) => Item, options?: { readonly name: typeof labelOf }) =>
  (name: string): Ported => {
    const { Confirm, D } = shape(name)
    const Work = D.forEach(
      "Work",
      ({ run }) => itemsOf(run.id).map(toItem),
      (c) => request(c, `pay ${labelOf(c)}`),
      { concurrency: 1, ...options }
    )
      .journal(Schema.Void)
      .undo((c) => request(c, `refund ${labelOf(c)}`), briefly)
      .join(Join.all, ({ to }) => to.Confirm())
    return { definition: D, workers: Durable.layer(D.implement({ Work, Confirm })) }
  }

const streamed = (name: string): Ported => {
  const { Confirm, D } = shape(name)
  const Work = D.forEach(
    "Work",
    ({ run }) => Stream.fromIterable(itemsOf(run.id)),
    (c) => request(c, `pay ${c.item}`),
    { concurrency: 1, name: ({ item }) => item }
  )
    .journal(Schema.Void)
    .undo((c) => request(c, `refund ${c.item}`), briefly)
    .join(Join.all, ({ to }) => to.Confirm())
  return { definition: D, workers: Durable.layer(D.implement({ Work, Confirm })) }
}

/** A child that notifies, pays and ships. With `rests`, it waits for 20 days before it ships. */
const childOf = (parent: string, { rests = false, ...options }: { rests?: boolean; timeout?: "10 seconds" } = {}) => {
  const Child = Workflow.durable(`${parent}Child` as "Child", { timeout: "100 days", ...options })
    .failure(Schema.Unknown)
    .signal("Go")
    .state("Notify", Schema.Void, ["Pay"])
    .state("Pay", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Done"])
    .exit("Done")
    .start("Notify")
  const child = Child.implement({
    Notify: (c) => Effect.as(request(c, "notify"), c.to.Pay()),
    Pay: Child.task("Pay", (c) => Effect.as(request(c, "pay"), rests ? c.to.Ship.after("20 days") : c.to.Ship())).undo(
      ask("refund"),
      briefly
    ),
    Ship: (c) => Effect.as(request(c, "ship"), c.to.Done())
  })
  return { Child, withChildren: Layer.provide(Durable.layer(child)) }
}

const noInput = () => undefined

/** The parent that used to retry its call no longer does. */
const parent =
  (options?: Parameters<typeof childOf>[1], limit: "10 seconds" | "100 days" = "100 days") =>
  (name: string): Ported => {
    const [{ Confirm, D }, { Child, withChildren }] = [shape(name), childOf(name, options)]
    const call = D.task("Work", Workflow.call(Child, noInput, { Done: ({ to }) => to.Confirm() }))
    const Work = limit === "100 days" ? call : call.timeout(limit)
    return { definition: D, workers: withChildren(Durable.layer(D.implement({ Work, Confirm }))) }
  }

/** The child used to be in memory. */
const memoryParent = (name: string): Ported => {
  const { Child, withChildren } = childOf(name)
  const D = durable(name).state("Work", Schema.Void, ["Done"]).exit("Done", Schema.Void, { final: true }).start("Work")
  const workflow = D.implement({ Work: Workflow.call(Child, noInput, { Done: ({ to }) => to.Done() }) })
  return { definition: D, workers: withChildren(Durable.layer(workflow)) }
}

const memoryGrandparent = (name: string): Ported => {
  const { Child, withChildren } = childOf(name)
  const Middle = Workflow.durable(`${name}Middle` as "Middle", { timeout: "100 days" })
    .state("Work", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work")
  const middle = Middle.implement({ Work: Workflow.call(Child, noInput, { Done: ({ to }) => to.Done() }) })
  const D = durable(name).state("Work", Schema.Void, ["Done"]).exit("Done", Schema.Void, { final: true }).start("Work")
  const workflow = D.implement({ Work: Workflow.call(Middle, noInput, { Done: ({ to }) => to.Done() }) })
  return { definition: D, workers: withChildren(Layer.provide(Durable.layer(workflow), Durable.layer(middle))) }
}

const undoneCall = (name: string): Ported => {
  const [D, { Child, withChildren }] = [secondVersion(name), childOf(name)]
  const workflow = D.implement({
    Work: Workflow.call(Child, noInput, { Done: ({ to }) => to.Confirm() }),
    Confirm: D.wait("Confirm", { Go: ({ to }) => to.Done() })
  })
  const migrations = [Durable.migrate(shape(name).D, D, { undo: { Work: ask("cancel order") } })]
  return { definition: D, workers: withChildren(Durable.layer(workflow, { migrations })) }
}

const batch = (name: string): Ported => {
  const [{ Confirm, D }, { Child, withChildren }] = [shape(name), childOf(name, { rests: true })]
  const Work = D.forEach("Work", () => ["a", "b"], Workflow.call(Child, noInput), { name: ({ item }) => item }).join(
    Join.all,
    ({ to }) => to.Confirm()
  )
  return { definition: D, workers: withChildren(Durable.layer(D.implement({ Work, Confirm }))) }
}

const withSlowBranch =
  (rule: "any" | "allSettled") =>
  (name: string): Ported => {
    const [{ Confirm, D }, { Child, withChildren }] = [shape(name), childOf(name, { rests: true })]
    const calls = D.split("Work", {
      slow: Workflow.call(Child, noInput),
      patient: Workflow.call(Child, noInput)
    }).policy({
      slow: (branch) => branch.timeout("10 seconds")
    })
    const Work =
      rule === "any"
        ? calls.join(Join.any, ({ to }) => to.Confirm())
        : calls.join(Join.allSettled, ({ to }) => to.Confirm())
    return { definition: D, workers: withChildren(Durable.layer(D.implement({ Work, Confirm }))) }
  }

const final = (name: string): Ported => {
  const D = durable(name)
    .state("Pay", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Notify"], { final: true })
    .state("Notify", Schema.Void, ["Confirm"], { final: true })
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Pay")
  const workflow = D.implement({
    Pay: D.task("Pay", (c) => Effect.as(request(c, "pay"), c.to.Ship())).undo(ask("refund"), briefly),
    Ship: D.task("Ship", (c) => Effect.as(request(c, "ship"), c.to.Notify())).undo(ask("recall"), briefly),
    Notify: (c) => Effect.as(request(c, "notify"), c.to.Confirm()),
    Confirm: D.wait("Confirm", { Go: ({ to }) => to.Done() })
  })
  return { definition: D, workers: Durable.layer(workflow) }
}

const counter = (name: string) => {
  const D = durable(name)
    .store({ total: Schema.Int }, { total: 0 })
    .state("Work", Schema.Void, ["Report"])
    .state("Report", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work")
  const count = D.task("Work", function* (c) {
    yield* c.store.update("total", (total) => total + 1)
    yield* request(c, "count")
    return c.to.Report()
  })
  const Report = D.task("Report", function* (c) {
    yield* request(c, `total ${yield* c.store.get("total")}`)
    return c.to.Confirm()
  })
  return { D, count, rest: { Report, Confirm: D.wait("Confirm", { Go: ({ to }) => to.Done() }) } }
}

const retriedCount = (name: string): Ported => {
  const { count, D, rest } = counter(name)
  const Work = count.retry({ times: 1, schedule: Schedule.spaced("20 days") })
  return { definition: D, workers: Durable.layer(D.implement({ Work, ...rest })) }
}

const caughtCount = (name: string): Ported => {
  const { count, D, rest } = counter(name)
  const Work = count.catch((c) => Effect.as(request(c, "voucher"), c.to.Report()))
  return { definition: D, workers: Durable.layer(D.implement({ Work, ...rest })) }
}

const once = (name: string): Ported<SqlClient.SqlClient> => {
  const { D, rest } = counter(name)
  const Work = D.task("Work", (c) => {
    const insertPayment = Effect.fnUntraced(function* (own: typeof c) {
      yield* (yield* SqlClient.SqlClient)`insert into payments values (${own.run.id})`
      yield* request(own, "once")
      return own.to.Report()
    })
    return Durable.once(insertPayment)(c).pipe(
      Effect.tap(() => c.store.update("total", (total) => total + 1)),
      Effect.tap(() => request(c, "after once"))
    )
  })
  return { definition: D, workers: Durable.layer(D.implement({ Work, ...rest })) }
}

const reminder = (name: string): Ported => {
  const D = durable(name).state("Confirm", Schema.Void, ["Done"]).exit("Done").start("Confirm")
  const Confirm = D.wait("Confirm", { Go: ({ to }) => to.Done() })
    .remind("nudge", "200 millis", (c) => Effect.as(request(c, "hint"), c.stay()))
    .remind("second", "20 days", (c) => Effect.as(request(c, "remind"), c.stay.after("20 days")))
    .after("90 days", (c) => Effect.as(request(c, "expire"), c.to.Done()))
  return { definition: D, workers: Durable.layer(D.implement({ Confirm })) }
}

const delay = (name: string): Ported => {
  const D = durable(name)
    .state("Work", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work")
  const workflow = D.implement({
    Work: ({ to }) => to.Ship.after("20 days"),
    Ship: D.task("Ship", (c) => Effect.as(request(c, "ship"), c.to.Confirm())).after("90 days", (c) =>
      Effect.as(request(c, "expire"), c.to.Confirm())
    ),
    Confirm: D.wait("Confirm", { Go: ({ to }) => to.Done() })
  })
  return { definition: D, workers: Durable.layer(workflow) }
}

const inbox = (name: string): Ported => {
  const D = durable(name)
    .signal("Tip", Schema.Void, { early: "keep" })
    .signal("Hint", Schema.Void, { early: "drop" })
    .state("Work", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work")
  const workflow = D.implement({
    Work: (c) => Effect.as(request(c, "pay"), c.to.Confirm()),
    Confirm: D.wait("Confirm", {
      Tip: (c) => Effect.as(request(c, "tip"), c.stay()),
      Hint: (c) => Effect.as(request(c, "hint"), c.stay()),
      Go: ({ to }) => to.Done()
    })
  })
  return { definition: D, workers: Durable.layer(workflow) }
}

const withoutSql = {
  Order: order,
  SkippedRollback: order,
  OnFailure: order,
  Branches: branches,
  PlainBranches: branches,
  PlainItems: itemsWithReceipts,
  Receipt: receipt,
  AfterJoin: moved("cancel trip"),
  AfterCatch: moved("refund"),
  Catch: caught,
  UndoAndCatch: undoneAndCaught,
  ItemCatch: caughtItems,
  Hedge: hedged,
  HedgeWithUndo: hedgedWithUndo,
  Activity: activity,
  NamedItems: listed(String, { name: labelOf }),
  UnnamedItems: listed(String),
  UnnamedObjects: listed((label) => ({ label })),
  StreamedItems: streamed,
  MemoryParent: memoryParent,
  MemoryRepeater: memoryParent,
  MemoryGrandparent: memoryGrandparent,
  Parent: parent(),
  Repeater: parent(),
  UndoneCall: undoneCall,
  Batch: batch,
  Stalling: withSlowBranch("any"),
  Settling: withSlowBranch("allSettled"),
  LimitedCall: parent({ rests: true }, "10 seconds"),
  TimedOutChild: parent({ rests: true, timeout: "10 seconds" }),
  Final: final,
  Store: retriedCount,
  StoreAndCatch: caughtCount,
  Reminder: reminder,
  Delay: delay,
  Inbox: inbox
}

/** These parents are cancelled before the workers start, because their children are due and would otherwise race to ship. */
const cancelledFirst = ["Batch-siblingFailed", "LimitedCall-blocked"]

const cancel = (id: string) => {
  const { D } = shape(id.split("-")[0]!)
  return Effect.provide(Durable.cancel(D, id), Durable.client(D))
}

const finishWith = <R>(workflows: Record<string, (name: string) => Ported<R>>) => {
  const ported = Record.map(workflows, (make, name) => make(name))
  const workers = Layer.mergeAll(Layer.empty, ...Object.values(ported).map(({ workers }) => workers))
  const definitions = Record.map(ported, ({ definition }) => definition)
  return Effect.andThen(
    Effect.forEach(cancelledFirst, cancel),
    Effect.provide(playRuns(definitions, "after", cancelledFirst), workers)
  )
}

/** Finishes the stored runs, and returns their story. */
export const finishWithoutSql = () => finishWith<never>(withoutSql)

export const finishAll = () => finishWith<SqlClient.SqlClient>({ ...withoutSql, Once: once })
