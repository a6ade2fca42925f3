import { fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import type { Page } from "playwright-core"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { onTestFinished } from "vitest"
import { makeChat } from "../../examples/support-agent/chat.ts"
import { advice } from "../../examples/support-agent/mocks.ts"
import { makeRefund } from "../../examples/support-agent/refund.ts"
import { kill, whileAlive } from "../support/children.ts"
import { Chrome, open } from "../support/chrome.ts"
import { nginx } from "../support/nginx.ts"
import { freePort } from "../support/ports.ts"

const startServer = async (...args: ReadonlyArray<string>) => {
  const child = fork(join(import.meta.dirname, "supportServer.ts"), args, {
    execArgv: ["--import", "./test/support/register.mjs"],
    stdio: ["ignore", "ignore", "inherit", "ipc"]
  })
  onTestFinished(() => kill(child))
  await whileAlive(child, once(child, "message"))
  return child
}

it("the chat page in Chromium shows the right text despite reloads, interruptions and a server crash", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-agent-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const args = [String(await freePort()), join(folder, "agent.db")]
  const server = await startServer(...args, "isSlow")

  const talk = async (page: Page) => {
    const lines: Array<string> = []
    const shows = (draft: string) =>
      expect.poll(() => page.locator("main p").allTextContents(), { timeout: 120_000 }).toEqual([...lines, draft])
    const say = async (text: string) => {
      await page.getByLabel("Message").fill(text)
      await page.getByRole("button", { name: "Send" }).click()
      lines.push(text)
    }
    const half = "Thank you for your message."
    await page.goto("/")
    await say("Answer slowly")
    await shows(half)
    await page.reload()
    await shows(half)
    await page.getByRole("button", { name: "Stop" }).click()
    await shows("")
    await say("Again, slowly")
    await shows(half)
    await say("No, more slowly")
    await shows(half)

    await kill(server)
    await startServer(...args)
    lines.push(advice)
    await shows("")

    await say("Please refund order 17")
    lines.push("I am sorry about order 17. A colleague has to approve the refund.")
    await shows("")
    const [dashboard] = await Promise.all([page.context().waitForEvent("page"), page.getByRole("link").click()])
    await dashboard.locator('a[href^="/runs/Refund/"]').click()
    await dashboard.getByRole("button", { name: "Approve" }).click()
    lines.push("The refund of order 17 was paid.")
    await shows("")
  }
  await open(`http://127.0.0.1:${args[0]}`).pipe(
    Effect.flatMap((page) => Effect.promise(() => talk(page))),
    Effect.scoped,
    Effect.provide(Chrome.layer),
    Effect.runPromise
  )
})

it("chat clients behind nginx show the whole answer after a server restart causes a 502", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-agent-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const port = await freePort()
  const args = [String(port), join(folder, "agent.db")]
  const server = await startServer(...args, "isSlow")
  const patience = { timeout: 120_000 }
  // The example stores each chat line as an object and also emits it as an event, so the guide's code is adapted to
  // that.
  const code = /```js\n(.*?)```/s
    .exec(readFileSync("docs/guide/agents.md", "utf8"))![1]!
    .replace("...store.lines", "...store.lines.map(({ content }) => content)")
    .replace("+ payload", '+ (payload.content ? "" : payload)')

  const talk = async (page: Page, guide: Page) => {
    const show = async (answer: string) => {
      for (const text of [page.locator("main"), guide.locator("body")])
        await expect
          .poll(async () => (await text.allInnerTexts()).join().trim().split(/\n+/), patience)
          .toEqual(["Answer slowly", answer])
    }
    await page.goto("/#c-1")
    await page.getByLabel("Message").fill("Answer slowly")
    await page.getByRole("button", { name: "Send" }).click()
    await page.getByText("Thank you").waitFor(patience)
    await guide.route("**/guide", (route) =>
      route.fulfill({ contentType: "text/html", body: `<script type="module">${code}</script>` })
    )
    await guide.goto("/guide")
    await show("Thank you for your message.")

    const refused = [page, guide].map((tab) =>
      tab.waitForResponse((response) => response.status() === 502 && response.url().endsWith("/c-1"), patience)
    )
    await kill(server)
    await Promise.all(refused)
    await startServer(...args)
    await show(advice)
  }
  await nginx(port).pipe(
    Effect.flatMap((proxy) => Effect.replicateEffect(open(`http://127.0.0.1:${proxy}`), 2)),
    Effect.flatMap(([page, guide]) => Effect.promise(() => talk(page!, guide!))),
    Effect.scoped,
    Effect.provide(Chrome.layer),
    Effect.runPromise
  )
})

it("a chat stays open after five failed attempts to reach the language model", async () => {
  const asked: Array<number> = []
  const chat = makeChat(
    async ({ length }) => (asked.push(length) <= 5 ? Promise.reject(new Error("503")) : { text: "Hello" }),
    async () => {}
  )
  const signals = [
    { at: "1 minute", signal: "Message", payload: "Hi" },
    { at: "1 hour", signal: "Stop" },
    { at: "2 hours", signal: "Message", payload: "Hi?" }
  ] as const
  const { outcome } = await toPromise(Testing.runDurable(chat, undefined, { signals, limit: "40 days" }))
  expect(asked).toEqual([1, 1, 1, 1, 1, 3])
  expect(outcome?._tag).toBe("Closed")
})

const ledger = new Map<string, unknown>()
const refund = makeRefund(
  async ({ cents }, key) => void ledger.set(key, cents),
  async (_, text, key) => void ledger.set(key, text)
)
const claim = { chat: "c-1", order: "17", cents: 4900 }

it("an approved refund is paid and reported exactly once, no matter when the process crashes", async () => {
  const report = await toPromise(
    Testing.crashes(refund, claim, {
      reset: () => ledger.clear(),
      effects: () => [...ledger.values()],
      signals: [{ at: "1 minute", signal: "Approve" }]
    })
  )
  expect(report.effects).toEqual([4900, "The refund of order 17 was paid."])
  Testing.assertSurvives(report)
})

it.each([
  ["1 day", "declined"],
  ["4 days", "not decided in time"]
] as const)(
  "the customer is told whether a refund request was declined or expired without a decision (delay before the `Decline` signal: %s)",
  async (at, result) => {
    ledger.clear()
    await toPromise(Testing.runDurable(refund, claim, { signals: [{ at, signal: "Decline" }] }))
    expect([...ledger.values()]).toEqual([`The refund of order 17 was ${result}.`])
  }
)
