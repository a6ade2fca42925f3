/** The onboarding: what comes of a registration, and the service over HTTP, which is killed and started again meanwhile. */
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

/** Neighbours that note what they are asked for; one of them may refuse. */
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

/** A registration that is confirmed in the last hour, after somebody has guessed the token. */
const confirmed = (layer: Layer.Layer<Neighbours>) =>
  Testing.run(onboarding, ada, {
    id: "ada",
    stubs: { Register: ({ to }) => to.Write({ token: Redacted.make("secret"), mails: 0 }) },
    signals: [
      { at: "70 hours", signal: "Confirm", payload: { token: "guessed" } },
      { at: "71 hours", signal: "Confirm", payload: { token: "secret" } }
    ]
  }).pipe(Effect.provide(layer))

describe("a registration", () => {
  it.effect("that nobody confirms has two reminders, and expires after three days", () =>
    Effect.gen(function* () {
      const { asked, layer } = neighbours()
      const report = yield* Testing.run(onboarding, ada, { id: "ada" }).pipe(Effect.provide(layer))
      Testing.assertReport(report, { outcome: { _tag: "Expired", payload: undefined }, duration: "3 days" })
      expect(asked).toEqual(["mails ada/1", "mails ada/3", "mails ada/5"])
    })
  )

  it.effect("has accounts in both systems once it is confirmed, or in none", () =>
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

/** The program, and what it has said so far. */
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

  /** Waits until it has said something. */
  async says(pattern: RegExp): Promise<string> {
    for (;;) {
      const [found] = pattern.exec(this.output) ?? []
      if (found !== undefined) return found
      await whileAlive(this.process, once(this.process.stdout!, "data"))
    }
  }
}

it("the service goes on after it was killed, as its page says", async () => {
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
  // The first may have been killed before it had written down that the mail was sent: then that is done again.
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
