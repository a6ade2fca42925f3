/** Every kind of catch, around work whose first payment loses its answer. Each catch sends a voucher. */
import { Effect, Record, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { BranchContext, CatchRunInfo, RunInfo } from "sluice/types"
import { type Bank, Down, everySecond } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"

const durable = Workflow.durable("Trip", { timeout: "1 day" })

/** The same handlers fit both builders. */
export const inMemory = untyped<typeof durable>(Workflow.define("Trip"))

const placesOf = (builder: typeof durable) =>
  builder
    .failure(Down)
    .signal("Hello")
    .signal("Go")
    .store({ vouchers: Schema.Int }, { vouchers: 0 })
    .state("Book", Schema.Void, ["Done", "Sorry"])
    .exit("Done")
    .exit("Sorry")

export const Trip = placesOf(durable).start("Book")

type Context = Workflow.Context<typeof Trip, "Book">

type Catching = Pick<BranchContext<typeof Trip, "Book">, "store"> & { readonly run: CatchRunInfo }

/** `workKeys` collects the `run.workKey` of each call of a catch. */
export const tripsOf = (bank: Bank, workKeys: Array<string> = [], builder = durable) => {
  const Trip = placesOf(builder).start("Book")
  const Shared = untyped<typeof Trip>(placesOf(builder).fallback(["Sorry"]).start("Book"))
  const pay = ({ run }: { readonly run: RunInfo }) => bank.pay("hotel", run)
  const done = ({ to }: Pick<Context, "to">) => to.Done()
  const book = (context: Pick<Context, "run" | "to">) => Effect.as(pay(context), done(context))
  const send = (run: CatchRunInfo) => {
    workKeys.push(run.workKey)
    return bank.pay("voucher", run)
  }
  const voucher = ({ run, store }: Catching) =>
    Effect.tap(
      send(run),
      store.update("vouchers", (count) => count + 1)
    )
  const sorry = ({ run, store, to }: Catching & { readonly to: Pick<Context["to"], "Sorry"> }) =>
    Effect.as(voucher({ run, store }), to.Sorry())
  const undo = [bank.refund, { grace: 0 }] as const
  const task = Trip.task("Book", book)
  const idle = Trip.task("Book", ({ to }) => Effect.as(Effect.never, to.Done()))
  const wait = Trip.wait("Book", { Hello: ({ stay }) => stay(), Go: book })
  const items = Trip.forEach("Book", () => ["a"], pay)
  const stored = items.journal(Schema.String)
  const caught = stored.policy((item) => item.catch(voucher))
  const activity = Workflow.activity((_: undefined, context) => pay(context), Schema.String).policy((work) =>
    work.catch(({ run }) => send(run))
  )
  const handlers = {
    task: task.catch(sorry),
    "task with a tag": task.catchTag("Down", sorry),
    "task with a timeout": task.timeout(5).catch(sorry),
    "undone task": task.undo(...undo).catch(sorry),
    "task that is undone twice": task
      .undo(...undo)
      .retry(everySecond(1))
      .catch(sorry),
    "second catch": task.catch(() => Effect.fail(new Down())).catch(sorry),
    "later signal of a wait": wait.catch(sorry),
    "undone signal of a wait": wait.undo(...undo).catch(sorry),
    "signal handler": idle.on({ Go: book }).catch(sorry),
    "undone signal handler": idle
      .on({ Go: book })
      .undo(...undo)
      .catch(sorry),
    "timer handler": idle.after(100, book).catch(sorry),
    join: Trip.forEach(
      "Book",
      () => ["a"],
      () => "a"
    )
      .join(Join.all, book)
      .catch(sorry),
    "undone join": Trip.forEach(
      "Book",
      () => ["a"],
      () => "a"
    )
      .journal(Schema.String)
      .undo(() => {}, { grace: 0 })
      .join(Join.all, book)
      .catch(sorry),
    item: caught.join(Join.all, done),
    "item without `.journal`": items.policy((item) => item.catch(voucher)).join(Join.all, done),
    "undone item": caught.undo(...undo).join(Join.all, done),
    branch: Trip.split("Book", { hotel: pay })
      .journal({ hotel: Schema.String })
      .policy({ hotel: (branch) => branch.catch(voucher) })
      .join(Join.all, done),
    activity: Workflow.perform(Trip, "Book", { hotel: activity.with(() => undefined) }).join(Join.all, done)
  }
  // The forms differ only in their errors.
  const implement = (definition: typeof Trip, Book: unknown, options?: object) =>
    untyped<Workflow.Workflow<typeof Trip, unknown, never>>(
      definition.implement(untyped<never>({ Book }), untyped<never>(options))
    )
  return {
    ...Record.map(handlers, (Book) => () => implement(Trip, Book)),
    "shared policy": () =>
      implement(Shared, Shared.task("Book", book), { policy: (step: typeof task) => step.catch(sorry) })
  }
}

export type Form = keyof ReturnType<typeof tripsOf>
