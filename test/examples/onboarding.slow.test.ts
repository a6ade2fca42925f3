/**
 * Tests the onboarding example: the outcomes of a registration, and the HTTP service, which is killed and restarted in
 * the middle of one.
 */
import { type ChildProcess, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Redacted } from "effect"
import * as Testing from "sluice/testing"
import { onTestFinished, vi } from "vitest"
import { type Neighbour, Neighbours, Refused } from "../../examples/onboarding/neighbours.ts"
import { onboarding } from "../../examples/onboarding/onboarding.ts"
import { kill, whileAlive } from "../support/children.ts"
import { freePort } from "../support/ports.ts"

const fileOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))

const ada = { name: "Ada", email: "ada@example.com" }

/** Fake external services that record each request. The service named by the argument rejects its requests. */
const neighbours = (unwilling?: Neighbour) => {
  const asked: Array<string> = []
  const layer = Layer.succeed(Neighbours)({
    make: (neighbour, key) =>
      neighbour === unwilling
        ? Effect.fail(new Refused({ message: "too old" }))
        : Effect.sync(() => void asked.push(`${neighbour} ${key}`)),
    remove: (neighbour, key) => Effect.sync(() => void asked.push(`no ${neighbour} ${key}`))
  })
  return { asked, layer }
}

/** Runs a registration that is confirmed in its last hour, after an attempt with a wrong token. */
const confirmed = (layer: Layer.Layer<Neighbours>) =>
  Testing.runDurable(onboarding, ada, {
    id: "ada",
    stubs: { Register: ({ to }) => to.Write({ token: Redacted.make("secret"), mails: 0 }) },
    signals: [
      { at: "70 hours", signal: "Confirm", payload: { token: "guessed" } },
      { at: "71 hours", signal: "Confirm", payload: { token: "secret" } }
    ]
  }).pipe(Effect.provide(layer))

describe("the registration workflow", () => {
  it.effect("a registration that nobody confirms sends two reminders, and expires after three days", () =>
    Effect.gen(function* () {
      const { asked, layer } = neighbours()
      const report = yield* Testing.runDurable(onboarding, ada, { id: "ada" }).pipe(Effect.provide(layer))
      Testing.assertReport(report, { outcome: { _tag: "Expired", payload: undefined }, duration: "3 days" })
      expect(asked).toEqual(["mails ada/1", "mails ada/3", "mails ada/5"])
    })
  )

  it.effect(
    "a confirmed registration opens both a billing and a forum account, or neither if one service rejects it",
    () =>
      Effect.gen(function* () {
        const willing = neighbours()
        const opened = yield* confirmed(willing.layer)
        Testing.assertReport(opened, { outcome: { _tag: "Opened", payload: undefined }, duration: "71 hours" })
        expect(willing.asked.slice(3).toSorted()).toEqual(["billing ada", "forum ada"])

        const unwilling = neighbours("forum")
        const refused = yield* confirmed(unwilling.layer)
        Testing.assertReport(refused, { outcome: { _tag: "Refused", payload: { reason: "too old" } } })
        expect(unwilling.asked.slice(3)).toEqual(["billing ada", "no forum ada", "no billing ada"])
      })
  )
})

/** The example's process, and its output so far. */
class Program {
  output = ""
  readonly process: ChildProcess

  constructor(filename: string, port: number) {
    const main = fileOf("../../examples/onboarding/main.ts")
    this.process = spawn(process.execPath, ["--import", fileOf("../support/register.mjs"), main, filename], {
      env: { ...process.env, PORT: String(port) },
      stdio: ["ignore", "pipe", "inherit"]
    })
    this.process.stdout!.on("data", (chunk) => {
      this.output += chunk
    })
    onTestFinished(() => kill(this.process))
  }

  /** Waits until the output matches the pattern, and returns the match. */
  async says(pattern: RegExp): Promise<string> {
    for (;;) {
      const [found] = pattern.exec(this.output) ?? []
      if (found !== undefined) return found
      await whileAlive(this.process, once(this.process.stdout!, "data"))
    }
  }
}

it("the onboarding service completes a registration after being killed and restarted, as its README describes", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-onboarding-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const port = await freePort()
  const url = `http://localhost:${port}`
  const post = async (path: string, body?: unknown) => {
    const headers = { "content-type": "application/json" }
    const { status } = await fetch(new URL(path, url), { method: "POST", headers, body: JSON.stringify(body) })
    return status
  }
  const first = new Program(join(folder, "onboarding.db"), port)
  await first.says(/the registration continues\.\n/)
  const page = readFileSync(fileOf("../../examples/onboarding/README.md"), "utf8")
  expect(page).toContain(`\n${first.output.trim().replaceAll(String(port), "3000")}\n`)

  expect(await post("/registrations", { id: "ada", input: ada })).toBe(202)
  expect((await fetch(`${url}/registrations/ada`)).status).toBe(401)
  const link = await first.says(/http:\S+\/confirm\/ada\/[\w-]{36}/)
  await kill(first.process)

  const second = new Program(join(folder, "onboarding.db"), port)
  await second.says(/the registration continues\.\n/)
  // The first process may have been killed before it recorded that the mail was sent. The second then repeats that
  // step, so wait for it.
  await vi.waitUntil(async () => (await post("/confirm/ada/guessed")) === 403, { timeout: 300_000 })
  expect(await post("/confirm/eve/guessed")).toBe(404)
  expect(await (await fetch(link)).text()).toContain("<button>")
  expect(await post(link)).toBe(200)
  await Promise.all([second.says(/billing: Ada has an account/), second.says(/forum: Ada has an account/)])
  expect(await post(link)).toBeOneOf([404, 409])
  expect((await fetch(`${url}/runs`)).status).toBe(401)
  const headers = { authorization: `Basic ${btoa(":open-sesame")}` }
  expect(await (await fetch(`${url}/runs`, { headers })).text()).toContain("ada")
})
