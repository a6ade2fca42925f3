/**
 * A Worker that caches one client per tenant. Its runs can be CPU-bound, hold large payloads, or wait for centuries.
 */
import { Schema } from "effect"
import { Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import type { ObjectStorage } from "../../../../src/durable/backends/cloudflare/storage.ts"

const tell = async (what: string, key: string): Promise<string> =>
  (await fetch(`http://bank.test/${what}?key=${encodeURIComponent(key)}`)).text()

class Task extends Workflow.durable("Task", { timeout: Infinity })
  .signal("Go", Schema.Void)
  .state("Begin", Schema.String, ["Count", "Spin", "Grow", "Hold", "Tell"])
  .state("Count", Schema.Int, ["Count", "Done"])
  .state("Spin", Schema.Int, ["Spin", "Done"])
  .state("Grow", Schema.String, ["Grow", "Hold"])
  .state("Hold", Schema.String, ["Tell"])
  .state("Tell", Schema.String, ["Done"])
  .exit("Done")
  .failure(Rejected)
  .start("Begin") {}

/** The length of a large string. If the string contains a euro sign, each character takes two bytes in an RPC call. */
const large = 500_000

const endless = (): never => {
  console.log("endless")
  for (;;);
}

const taskOf = (tenant: string) =>
  Task.implement({
    Begin: ({ payload, to }) => {
      if (payload === "endless") return endless()
      if (payload === "count") return to.Count(0)
      if (payload === "spin") return to.Spin(0)
      if (payload === "grow") return to.Grow("€".padEnd(large))
      if (payload === "large") return to.Hold("€".padEnd(large))
      if (payload === "hold") return to.Hold("")
      if (payload === "far") return to.Tell.after(Date.parse("9999-12-31") - Date.now(), payload)
      return payload === "later" ? to.Tell.after("3 seconds", payload) : to.Tell(payload)
    },
    Count: ({ payload, to }) => {
      console.log(`counted ${payload}.`)
      if (payload === 20) endless()
      return payload > 20 ? to.Done() : to.Count(payload + 1)
    },
    Spin: async ({ payload, to }) => {
      let sum = payload
      for (let n = 0; n < 3_000_000; n++) sum = (sum * 31 + n) % 1_000_003
      return sum < 0 ? to.Done() : to.Spin(sum)
    },
    Grow: ({ payload, to }) => (payload.length < large + 39 ? to.Grow(`${payload}.`) : to.Hold("")),
    Hold: Task.wait("Hold", { Go: ({ to }) => to.Tell("go") }),
    Tell: async ({ payload, to }) => {
      await tell(payload, tenant)
      return to.Done()
    }
  })

type Binding = { getByName(name: string): Record<string, () => Promise<unknown>> }
type Env = { readonly TENANTS: Binding; readonly OTHERS: Binding }
type Storage = ObjectStorage & { getAlarm(): Promise<number | null> }

const log = (level: string) => (text: string, fields: Record<string, unknown>) =>
  console.log(`${level} of ${fields.object}: ${text}`)

const used = { rows: 0, calls: 0, alarms: 0 }

export class Tenants extends ObjectJournal.make(
  (_: Env, { id }) => {
    if (id.name === "broken") throw new Error("no Layers")
    const tasks = Durable.layer(taskOf(String(id.name)), { maxRecoveries: 1 })
    const jobs = Scheduler.define("Jobs", {
      tick: Scheduler.job(Task, { every: "1 second", input: `tick-${id.name}` })
    })
    return id.name === "ticking" ? [tasks, jobs.layer()] : [tasks]
  },
  { logger: { info: log("INFO"), warn: log("WARN"), error: log("ERROR") } }
) {
  readonly #storage: Storage

  constructor(ctx: { readonly storage: Storage }, env: Env) {
    const { sql } = ctx.storage
    const exec = sql.exec.bind(sql)
    sql.exec = (...given) => {
      const cursor = exec(...given)
      const rows = cursor.toArray()
      used.rows += Reflect.get(cursor, "rowsRead")
      return { toArray: () => rows }
    }
    super(ctx, env)
    this.#storage = ctx.storage
  }

  override journal(call: never) {
    used.calls += 1
    return super.journal(call)
  }

  override async alarm(info?: { isRetry: boolean }) {
    await super.alarm(info)
    used.alarms += 1
  }

  async erase() {
    await this.ctx.storage.deleteAlarm()
    await this.ctx.storage.deleteAll()
  }

  async stored() {
    const tables = this.#storage.sql.exec("select 1 from sqlite_schema where name like 'sluice%'").toArray().length
    return { tables, alarm: await this.#storage.getAlarm() }
  }
}

export class Others {}

const connect = async (objects: Binding, name: string) => {
  const tasks = await open.client(Task, { journal: ObjectJournal.layer(objects, name) })
  return {
    tasks,
    handler: tasks.handler({
      page: `/${name}/runs`,
      api: `/${name}/api`,
      endpoints: ["get"],
      showData: true,
      authorize: () => true
    })
  }
}

const kept: Record<string, Awaited<ReturnType<typeof connect>>> = {}

const serve = async (request: Request, env: Env): Promise<Response> => {
  const [, name = "", method = ""] = new URL(request.url).pathname.split("/")
  if (name === "used") return Response.json(used)
  if (method === "erase" || method === "stored")
    return Response.json((await env.TENANTS.getByName(name)[method]!()) ?? null)
  kept[name] ??= await connect(name === "other" ? env.OTHERS : env.TENANTS, name)
  const { handler, tasks } = kept[name]
  if (method === "runs" || method === "api") return handler(request)
  const result = await Reflect.get(tasks, method)(...(await request.json()))
  return new Response(JSON.stringify(result ?? null, (_, value) => (value?.length >= large ? value.length : value)))
}

export default {
  fetch: (request: Request, env: Env) =>
    serve(request, env).catch((error) => new Response(String(error), { status: 500 }))
}
