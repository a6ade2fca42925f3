/** HTTP, the CLI and the dashboard repeat completed work only if the operator asks for that. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect, Layer, Schema } from "effect"
import { FetchHttpClient } from "effect/http"
import { HttpApi, HttpApiClient, OpenApi } from "effect/http-api"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Http from "sluice/http"
import { open } from "sluice/promise"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { runHere } from "./cli/project.ts"
import { patiently } from "./outage.ts"

class Courier extends Workflow.durable("Courier", { timeout: Infinity })
  .signal("Deliver")
  .state("Drive", Schema.Void, ["Done"])
  .exit("Done")
  .start("Drive") {}

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Route", Schema.Literals(["Pay", "Charge", "Send"]), ["Pay", "Charge", "Send"])
  .state("Pay", Schema.String, ["Done"])
  .state("Charge", Schema.String, ["Done"])
  .state("Send", Schema.Void, ["Done"])
  .exit("Done")
  .start("Route") {}

const api = HttpApi.make("api").add(Http.group(Payout, { path: "/api", endpoints: ["retry"] }))

/** Starts the run "p". It blocks in `Pay` after its payout, in `Charge`, or in `Send` because its child is cancelled. */
const blockIn = async (state: "Pay" | "Charge" | "Send") => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-repeats-"))
  const payouts = new Set<string>()
  const payout = Payout.implement({
    Route: ({ payload, to }) =>
      payload === "Send" ? to.Send() : payload === "Pay" ? to.Pay("typo") : to.Charge("typo"),
    Pay: Payout.split("Pay", {
      payout: ({ run }) => Effect.sync(() => void payouts.add(run.idempotencyKey)),
      mail: ({ payload }) => Effect.delay(payload === "typo" ? Effect.fail("bounced") : Effect.void, 5)
    }).join(Join.all, ({ to }) => to.Done()),
    Charge: Payout.task("Charge", ({ to }) => Effect.as(Effect.fail("declined"), to.Done())).undo(() => Effect.void),
    Send: Workflow.call(Courier, () => undefined, { Done: ({ to }) => to.Done() })
  })
  const courier = Courier.implement({ Drive: Courier.wait("Drive", { Deliver: ({ to }) => to.Done() }) })
  // The CLI runs in this process, so its module can hand over the workflow that the test has built.
  Reflect.set(globalThis, folder, payout)
  writeFileSync(join(folder, "payout.mjs"), `export const payout = globalThis[${JSON.stringify(folder)}]`)
  const journal = SqliteJournal.layer({ filename: join(folder, "runs.db") })
  const couriers = await open(courier, { journal, logger: false })
  const runs = await open(payout, { journal, provide: [couriers.layer], logger: false })
  onTestFinished(async () => {
    await runs.close()
    await couriers.close()
    Reflect.deleteProperty(globalThis, folder)
    rmSync(folder, { recursive: true })
  })
  const until = (test: () => Promise<unknown>) => vi.waitUntil(test, { ...patiently, interval: 2 })
  const untilStatus = (status: string) => until(async () => (await runs.get("p")).status === status)
  const untilCouriers = (count: number) => until(async () => (await couriers.list()).length === count)
  await runs.start(state, { id: "p" })
  if (state === "Send") await untilCouriers(1).then(async () => couriers.cancel((await couriers.list())[0]!.id))
  await untilStatus("blocked")
  const handler = runs.handler({ api: "/api", page: "/runs", endpoints: ["retry"], authorize: () => true })
  const fetch = (url: string | URL | Request, init?: RequestInit) => handler(new Request(url, init))
  const page = "http://localhost/runs/Payout/p"
  return {
    runs,
    payouts,
    untilStatus,
    untilCouriers,
    client: await Effect.runPromise(
      HttpApiClient.make(api, { baseUrl: "http://localhost" }).pipe(
        Effect.provide(Layer.provide(FetchHttpClient.layer, Layer.succeed(FetchHttpClient.Fetch, fetch)))
      )
    ),
    cli: (...line: ReadonlyArray<string>) => runHere(folder, ["runs", ...line, "--db", "runs.db"]),
    page: async () => (await fetch(page)).text(),
    submit: async (fields: Record<string, string>) =>
      (await fetch(page, { method: "POST", body: new URLSearchParams(fields) })).status
  }
}

const repeatsPay = "would repeat completed work of 'Pay'"
const replacesChild = "replace the ended child"

describe("HTTP", () => {
  it("a retry repeats a finished branch only with `repeat` in its body", async () => {
    const { client, payouts, untilStatus } = await blockIn("Pay")
    const request = { params: { id: "p" }, payload: { state: "Pay", payload: "ada" } } as const
    const refusal = await Effect.runPromise(Effect.flip(client.Payout.retry(request)))
    expect([refusal instanceof Durable.RunNotReady, refusal.message]).toEqual([
      true,
      expect.stringContaining(repeatsPay)
    ])
    await Effect.runPromise(client.Payout.retry({ ...request, payload: { ...request.payload, repeat: true } }))
    await untilStatus("done")
    expect(payouts.size).toBe(2)
  })

  it("a retry replaces an ended child only if its body is `repeat`", async () => {
    const { client, untilCouriers } = await blockIn("Send")
    for (const payload of [undefined, { repeat: false }])
      await expect(Effect.runPromise(client.Payout.retry({ params: { id: "p" }, payload }))).rejects.toThrow(
        replacesChild
      )
    await Effect.runPromise(client.Payout.retry({ params: { id: "p" }, payload: { repeat: true } }))
    await untilCouriers(2)
  })

  it("the OpenAPI document describes `repeat`", () => {
    expect(JSON.stringify(OpenApi.fromApi(api))).toContain("Whether the run may repeat completed work")
  })
})

describe("the CLI", () => {
  it("`retry --from` and `fork` repeat a finished branch only with `--repeat`", async () => {
    const { cli, payouts, runs, untilStatus } = await blockIn("Pay")
    const refused = { code: 1, stdout: "", stderr: expect.stringContaining(repeatsPay) }
    const move = ["retry", "p", "--from", "Pay", "--payload", '"ada"', "--module", "payout.mjs"]
    expect([await cli(...move), await cli(...move, "--dry-run")]).toEqual([refused, refused])
    await cli(...move, "--repeat")
    await untilStatus("done")
    const fork = ["fork", "p", "--from", "2", "--id", "copy"]
    expect([await cli(...fork), payouts.size]).toEqual([refused, 2])
    await cli(...fork, "--repeat")
    await runs.wait("copy")
    expect(payouts.size).toBe(3)
  })

  it("a dry run lists a run whose child has ended only with `--repeat`", async () => {
    const { cli, runs } = await blockIn("Send")
    expect(await cli("retry", "--status", "blocked", "--dry-run")).toEqual({
      code: 0,
      stdout: "",
      stderr: expect.stringMatching(`^Would skip run 'p' .*${replacesChild}`)
    })
    const refused = { code: 1, stdout: "", stderr: expect.stringContaining(replacesChild) }
    expect([await cli("retry", "p", "--dry-run"), await cli("retry", "p")]).toEqual([refused, refused])
    for (const selection of ["p", "--status=blocked"])
      expect((await cli("retry", selection, "--dry-run", "--repeat")).stdout).toContain("blocked at Send")
    expect((await runs.get("p")).status).toBe("blocked")
  })

  it("a retry of many runs skips a run whose child has ended, unless it has `--repeat`", async () => {
    const { cli, untilCouriers } = await blockIn("Send")
    expect(await cli("retry", "--status", "blocked")).toMatchObject({
      stdout: "0 runs changed, 1 skipped\n",
      stderr: expect.stringContaining(replacesChild)
    })
    expect((await cli("retry", "--status", "blocked", "--repeat")).stdout).toBe("1 run changed\n")
    await untilCouriers(2)
  })
})

describe("the dashboard", () => {
  const consent = '<input type="checkbox" name="repeat" value="true" required>'

  it("names the work that another payload or a fork would repeat, and asks", async () => {
    const { page, payouts, runs, submit, untilStatus } = await blockIn("Pay")
    const asks = new RegExp(`The completed work of Pay is done again.*?${consent}`, "s")
    const retry = { do: "retry", state: "Pay", payload: "ada" }
    expect(await page()).toMatch(asks)
    expect([await submit(retry), await submit({ ...retry, repeat: "true" })]).toEqual([409, 303])
    await untilStatus("done")
    const fork = { do: "fork", from: "2", id: "copy" }
    expect(await page()).toMatch(asks)
    expect([await submit(fork), await submit({ ...fork, repeat: "true" })]).toEqual([409, 303])
    await runs.wait("copy")
    expect(payouts.size).toBe(3)
  })

  it("asks before a retry replaces an ended child", async () => {
    const { page, submit, untilCouriers } = await blockIn("Send")
    expect(await page()).toMatch(new RegExp(`Send replaces 1 child run that ended.*?${consent}`, "s"))
    expect([await submit({ do: "retry" }), await submit({ do: "retry", repeat: "true" })]).toEqual([409, 303])
    await untilCouriers(2)
  })

  it("offers a state with an undo a plain retry, and says why it takes no other payload", async () => {
    const { page, submit } = await blockIn("Charge")
    const text = await page()
    expect(text).toContain("The payload cannot be changed")
    expect(text).not.toMatch(/Retry with this|name="repeat"/)
    expect(await submit({ do: "retry" })).toBe(303)
  })
})
