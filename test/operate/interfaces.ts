/** Serves a workflow whose input, signal and retry all take one schema, and sends JSON to it through every interface. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { vi } from "vitest"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { loadStoredGraph } from "../../src/operate/cli/storedGraphs.ts"
import { runHere } from "./cli/project.ts"
import { patiently } from "./outage.ts"

/** What the sender was told: `undefined` for success, and otherwise the message of the refusal. */
export type Objection = string | undefined

type Json = Readonly<Record<string, unknown>>

const defineProbe = (anySchema: unknown) => {
  // The tests send only JSON, so the schema's type does not matter.
  const schema = anySchema as Schema.Codec<unknown>
  const Probe = Workflow.durable("Probe", { timeout: "1 day" })
    .tag("day", Schema.DateFromString)
    .tag("customer", Schema.String)
    .signal("Send", schema)
    .signal("Close")
    .state("Begin", schema, ["Wait"])
    .state("Wait", Schema.Void, ["Done"])
    .exit("Done")
    .start("Begin")
  return Probe.implement({
    Begin: ({ run, to }) => {
      if (run.id.startsWith("blocked")) throw new Error("A bug")
      return to.Wait()
    },
    Wait: Probe.wait("Wait", { Send: ({ stay }) => stay(), Close: ({ to }) => to.Done() })
  })
}

const tags = ({ input }: { readonly input: unknown }) => ({
  day: new Date(0),
  customer: String(Object(input).customer ?? "ada")
})

/** Returns the schemas that the CLI and its dashboard rebuild from the journal when they have no module. */
export const storedSchemas = async (schema: unknown) => {
  const journal = make(new MemoryDatabase())
  const worker = Layer.provide(Durable.layer(defineProbe(schema), { tags }), Layer.succeed(Durable.Journal, journal))
  await Effect.runPromise(Durable.work(worker))
  const { places, signals } = (await Effect.runPromise(loadStoredGraph(journal, "Probe", 1)))!
  return [places.find(({ name }) => name === "Begin")!.payload, signals[0]!.payload]
}

const objectionOf = async (response: Response): Promise<Objection> => {
  const text = await response.text()
  if (response.status >= 500) throw new Error(`The response is a ${response.status}: ${text}`)
  return response.status < 400 ? undefined : text
}

/** `valid` is a decoded value of the schema, with which the runs are started that get signals and retries. */
export const serveProbe = async (schema: unknown, valid: unknown, options: { readonly payloadLimit?: number } = {}) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-interfaces-"))
  const probe = defineProbe(schema)
  // The CLI runs in this process, so its module can hand over the workflow that the test has built.
  Reflect.set(globalThis, folder, probe)
  writeFileSync(join(folder, "probe.mjs"), `export const probe = globalThis[${JSON.stringify(folder)}]`)
  const journal = SqliteJournal.layer({ filename: join(folder, "runs.db") })
  const runs = await open(probe, { journal, tags, logger: false, ...options })
  const handler = runs.handler({
    api: "/api",
    page: "/runs",
    endpoints: ["start", "signals", "startBySignal", "retry", "list", "get"],
    authorize: () => true
  })
  const request = (path: string, init?: RequestInit) => handler(new Request(`http://localhost${path}`, init))
  const post = (path: string, body: string, headers = {}) =>
    request(`/api${path}`, { method: "POST", body, headers: { "content-type": "application/json", ...headers } })
  const submit = async (id: string, fields: Readonly<Record<string, string>>) =>
    objectionOf(await request(`/runs/Probe/${id}`, { method: "POST", body: new URLSearchParams(fields) }))
  const cli = async (...line: ReadonlyArray<string>): Promise<Objection> => {
    const { code, stderr } = await runHere(folder, ["runs", ...line, "--db", "runs.db"])
    return code === 0 ? undefined : stderr
  }
  let count = 0
  const runThatIs = async (status: "waiting" | "blocked") => {
    const id = await runs.start(valid, { id: `${status}-${count++}` })
    await vi.waitUntil(async () => (await runs.get(id)).status === status, { ...patiently, interval: 2 })
    return id
  }
  const waiting = await runThatIs("waiting")
  const cliTags = JSON.stringify({ day: "1970-01-01", customer: "ada" })

  /** Types an object into a form that has one field for each property, or one field for the whole payload. */
  const fieldsFor = async (json: Json) =>
    (await (await request(`/runs/Probe/${waiting}`)).text()).includes('name="payload"')
      ? { payload: JSON.stringify(json) }
      : Object.fromEntries(
          Object.entries(json).map(([name, value]) => [
            `payload.${name}`,
            typeof value === "string"
              ? value
              : typeof value === "boolean"
                ? value
                  ? "yes"
                  : "no"
                : JSON.stringify(value)
          ])
        )

  return {
    runs,
    waiting,
    request,
    post,
    submit,
    cli,
    runThatIs,
    /** Types the JSON into each command of the CLI and each form of the dashboard. */
    type: async (json: Json): Promise<Readonly<Record<string, Objection>>> => {
      const [text, fields] = [JSON.stringify(json), await fieldsFor(json)]
      const retry = ["--from", "Begin", "--payload", text, "--module", "probe.mjs"]
      return {
        "runs start": await cli("start", "probe.mjs", "--input", text, "--tags", cliTags),
        "runs retry": await cli("retry", await runThatIs("blocked"), ...retry),
        "signal form": await submit(waiting, { do: "signal", signal: "Send", ...fields }),
        "retry form": await submit(await runThatIs("blocked"), { do: "retry", state: "Begin", ...fields })
      }
    },
    /** Sends the JSON to each HTTP endpoint that takes a payload. */
    send: async (text: string): Promise<Readonly<Record<string, Objection>>> => {
      const retry = `{"state":"Begin","payload":${text}}`
      return {
        start: await objectionOf(await post("", `{"input":${text}}`)),
        signal: await objectionOf(await post(`/${waiting}/signals/Send`, text)),
        retry: await objectionOf(await post(`/${await runThatIs("blocked")}/retry`, retry))
      }
    },
    /** Sends the JSON as the input in the `start` parameter of a signal, whose own payload is `signal`. */
    startBySignal: async (text: string, signal: unknown) =>
      objectionOf(
        await post(
          `/new-${count++}/signals/Send?start=${encodeURIComponent(`{"input":${text}}`)}`,
          JSON.stringify(signal)
        )
      ),
    [Symbol.asyncDispose]: async () => {
      await runs.close()
      Reflect.deleteProperty(globalThis, folder)
      rmSync(folder, { recursive: true })
    }
  }
}
