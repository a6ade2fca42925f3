/**
 * The main Worker for these tests. Its handlers report to a mock server, which can withhold its response to keep a step
 * running.
 */
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import type { ObjectStorage } from "../../../../src/durable/backends/cloudflare/storage.ts"

const tell = async (what: string, key: string): Promise<string> =>
  (await fetch(`http://bank.test/${what}?key=${encodeURIComponent(key)}`)).text()

class Payment extends Workflow.durable("Payment", { timeout: Infinity })
  .state("Charge", Schema.String, ["Paid"])
  .exit("Paid", Schema.String)
  .failure(Rejected)
  .failure(CompensationFailed)
  .start("Charge") {}

const payment = Payment.implement({
  Charge: Payment.task("Charge", async ({ run, to }) => to.Paid(await tell("charge", run.idempotencyKey))).undo(
    ({ run }) => tell("refund", run.workKey)
  )
})

const Basket = Schema.Struct({ item: Schema.String })

const orderOf = (version: 1) =>
  Workflow.durable("Order", { version, timeout: Infinity })
    .signal("Decision", Schema.Boolean)
    .signal("Tip", Schema.Number)
    .signal("Total", Schema.Void, { reply: Schema.Number })
    .state("Charge", Basket, ["Decide"])
    .state("Decide", Schema.Number, ["Decide", "Accepted", "Refused"])
    .exit("Accepted", Schema.Number)
    .exit("Refused", Schema.Void, { rollback: true })
    .failure(Rejected)
    .failure(CompensationFailed)
    .start("Charge")

class Order extends orderOf(1) {}
/** Version 2 has the same states as version 1, so it can reuse the types of version 1. */
class Order2 extends orderOf(2 as 1) {}

/** Refunds fail until the time `closedUntil`. */
const orderFor = (definition: typeof Order, patience: number, closedUntil = 0) =>
  definition.implement({
    Charge: definition
      .task("Charge", async ({ run, to }) => {
        await tell("charge", run.idempotencyKey)
        return to.Decide(0)
      })
      .undo(
        async ({ run }) => {
          await tell("refund", run.workKey)
          if (Date.now() < closedUntil) throw new Error("closed")
        },
        { grace: 0, retry: { times: 1, delay: "1 minute" } }
      ),
    Decide: definition
      .wait("Decide", {
        Decision: ({ payload, signal, to }) => (signal ? to.Accepted(payload) : to.Refused()),
        Tip: ({ payload, signal, to }) => to.Decide(payload + signal),
        Total: ({ payload, stay }) => stay(payload)
      })
      .after(patience, ({ to }) => to.Refused())
  })

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .tag("customer", Schema.String, { concurrency: 1 })
  .signal("Decision", Schema.Boolean)
  .state("Pay", Schema.String, ["Decide"])
  .state("Decide", Schema.Void, ["Booked", "Refused"])
  .exit("Booked", Schema.Void)
  .exit("Refused", Schema.Void, { rollback: true })
  .failure(Rejected)
  .failure(CompensationFailed)
  .start("Pay") {}

const trip = Trip.implement({
  Pay: Workflow.call(Payment, ({ payload }) => payload, { Paid: ({ to }) => to.Decide() }),
  Decide: Trip.wait("Decide", { Decision: ({ signal, to }) => (signal ? to.Booked() : to.Refused()) })
})
const tags = ({ input }: { input: string }) => ({ customer: input })

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .state("Work", Schema.String, ["Done"])
  .exit("Done", Schema.Void)
  .failure(Rejected)
  .start("Work") {}

/** The object whose alarm fired last. Tests that abort it use only one object. */
let working: { abort(reason: string): void } | undefined

const job = Job.implement({
  Work: async ({ payload, run, to }) => {
    await tell(payload, run.idempotencyKey)
    if (payload === "broken") throw new Error("broken")
    if (payload === "poison") working?.abort("poison")
    return to.Done()
  }
})

class Jobs extends Scheduler.define("Jobs", { tick: Scheduler.job(Job, { every: "2 seconds", input: "tick" }) }) {}

class Fragile extends Scheduler.define("Fragile", {
  job: Scheduler.job(Job, { every: "1 second", input: "broken", trip: 1 })
}) {}

interface Env {
  readonly ORDERS: { getByName(name: string): Record<string, (...given: Array<unknown>) => Promise<unknown>> }
  readonly TICKS: Env["ORDERS"]
  readonly PATIENCE?: string
  readonly CLOSED_UNTIL?: string
  readonly KEEP?: string
  readonly VERSION?: string
  readonly CODEC?: string
  readonly FRAGILE?: string
}

const reversed = (text: string) => [...text].reverse().join("")

const Base = ObjectJournal.make(
  (env: Env) => {
    const patience = Number(env.PATIENCE ?? 86_400_000)
    const keep = env.KEEP === undefined ? {} : { keep: { done: { milliseconds: Number(env.KEEP) } } }
    return [
      env.VERSION === "2"
        ? Durable.layer(orderFor(Order2 as never, patience), {
            migrations: [Durable.migrate(Order, Order2 as never, {} as never)] as never as []
          })
        : Durable.layer(orderFor(Order, patience, Number(env.CLOSED_UNTIL ?? 0)), keep),
      Durable.layer(payment),
      Durable.layer(trip, { tags }),
      Durable.layer(job, { maxRecoveries: 7 }),
      env.FRAGILE === undefined ? Layer.empty : Fragile.layer()
    ]
  },
  { codec: (env) => (env.CODEC === undefined ? undefined : { encode: reversed, decode: reversed }) }
)

/** Resource usage of all Durable Objects in this process. */
const used = { instances: 0, rows: 0, alarmsSet: 0, alarms: 0, calls: 0 }

/** The journal calls that the objects have received. */
const calls: Array<unknown> = []

type State = { readonly storage: ObjectStorage & { getAlarm(): Promise<number | null> }; abort(reason: string): void }

export class Orders extends Base {
  readonly #state: State

  constructor(state: State, env: Env) {
    const { storage } = state
    const exec = storage.sql.exec.bind(storage.sql)
    storage.sql.exec = (...given) => {
      const cursor = exec(...given)
      const rows = cursor.toArray()
      used.rows += Reflect.get(cursor, "rowsWritten")
      return { toArray: () => rows }
    }
    for (const name of ["setAlarm", "deleteAlarm"] as const) {
      const set = storage[name].bind(storage)
      storage[name] = (...given: [number?]) => {
        used.alarmsSet += 1
        return set(...(given as [number]))
      }
    }
    super(state, env)
    this.#state = state
    used.instances += 1
  }

  override alarm(info?: { isRetry: boolean }) {
    working = this.#state
    used.alarms += 1
    return super.alarm(info)
  }

  override journal(call: never) {
    used.calls += 1
    calls.push(call)
    return super.journal(call)
  }

  query(text: string) {
    return this.#state.storage.sql.exec(text).toArray()
  }

  nextAlarm() {
    return this.#state.storage.getAlarm()
  }

  /** Makes the alarm fire now. */
  ringNow() {
    return this.#state.storage.setAlarm(Date.now())
  }

  /** Aborts the object, as a deploy does. */
  reset() {
    this.#state.abort("Durable Object reset because its code was updated")
  }
}

export class Ticks extends ObjectJournal.make(() => [Durable.layer(job), Jobs.layer()]) {}

/** Wraps a binding so that the first response to each call is lost. */
const losing = (objects: Env["ORDERS"]) => {
  const seen = new Set<string>()
  return {
    getByName: (name: string) => ({
      journal: async (call: unknown) => {
        const answer = await objects.getByName(name).journal!(call)
        if (seen.delete(JSON.stringify(call))) return answer
        seen.add(JSON.stringify(call))
        throw new Error("Network connection lost.")
      }
    })
  }
}

const serve = async (request: Request, env: Env): Promise<Response> => {
  const { pathname, searchParams } = new URL(request.url)
  const [, first, method = ""] = pathname.split("/")
  const name = searchParams.get("object") ?? "acme"
  const objects = first === "Ticks" ? env.TICKS : env.ORDERS
  const journal = ObjectJournal.layer(searchParams.has("losing") ? losing(objects) : objects, name)
  if (first === "used") return Response.json(used)
  if (first === "calls") return Response.json(calls)
  if (first === "api" || first === "runs") {
    await using orders = await open.client(Order, { journal })
    const response = await orders.handler({
      api: "/api",
      endpoints: ["start", "get", "signals"],
      page: "/runs",
      showData: true,
      authorize: () => true
    })(request)
    return new Response(await response.text(), response)
  }
  const given: Array<unknown> = JSON.parse(await request.text(), (_, value) => value ?? undefined)
  if (first === "object") return Response.json((await objects.getByName(name)[method]!(...given)) ?? null)
  if (first === "effect") {
    const started = Effect.flatMap(Durable.start(Job, "effect"), (id) => Durable.wait(Job, id))
    const layer = method === "worker" ? Durable.layer(job) : Durable.client(Job)
    return Response.json(await Effect.runPromise(Effect.provide(started, Layer.provide(layer, journal))))
  }
  if (first === "reset") {
    const operator = Layer.provide(Fragile.layer(), Layer.provide(Durable.client(Job), journal))
    await Effect.runPromise(Effect.provide(Fragile.reset("job"), operator))
    return Response.json(null)
  }
  const definition = { Order, Order2, Trip, Job, Ticks: Job }[first!]
  await using runs = await open.client(definition as typeof Trip, {
    journal,
    tags: (first === "Trip" ? tags : undefined)!
  })
  return Response.json((await Reflect.get(runs, method)(...given)) ?? null)
}

export default {
  fetch: (request: Request, env: Env) =>
    serve(request, env).catch((error) => new Response(String(error), { status: 500 }))
}
