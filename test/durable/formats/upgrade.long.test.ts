/** The real 0.12.0 is killed in the middle of a shop's orders. This release follows the changelog, and finishes them. */
import { fork } from "node:child_process"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "@effect/vitest"
import pg from "pg"
import { onTestFinished } from "vitest"
import { runHere } from "../../operate/cli/project.ts"
import { kill } from "../../support/children.ts"
import { serverOfTests } from "../postgres.ts"
import { type Release, releasesOfTests } from "./releases.ts"

const server = serverOfTests()
const { bundle, folder } = releasesOfTests()

const orderCount = 30

type Request = { readonly key: string; readonly n: number; readonly purpose?: string; readonly refunds?: string }
type Outcome = { readonly id: string; readonly status: string; readonly payload?: { readonly reminders: number } }

/** Adds the shop's requests to `requests`, until the shop has finished or `mustDie` returns true. */
const runShop = async (release: Release, place: string, requests: Array<Request>, mustDie = () => false) => {
  const program = join(folder, `${release}.mjs`)
  writeFileSync(program, await bundle("upgrade/shop.js", release, "node"))
  const child = fork(program, [place, release, String(orderCount)], { execArgv: [] })
  onTestFinished(() => kill(child))
  const outcomes = await new Promise<ReadonlyArray<Outcome>>((resolve, reject) => {
    child.on("exit", (code) => reject(new Error(`The shop has ended with code ${code}`)))
    child.on("message", (message: Request | { readonly outcomes: ReadonlyArray<Outcome> }) => {
      if ("outcomes" in message) resolve(message.outcomes)
      else if (requests.push(message) && mustDie()) resolve([])
      else setTimeout(() => mustDie() || child.send(message.n), (requests.length * 29) % 90)
    })
  })
  await kill(child)
  return outcomes
}

const newDatabase = async (name: string) => {
  const client = new pg.Client(server().url)
  await client.connect()
  await client.query(`create database ${name}`)
  await client.end()
  return new URL(`/${name}`, server().url).href
}

const purposesOf = (id: string, reminders: number) =>
  [
    ...["stock", "fee 1", "fee 20", "fee 300", "box label", "box carriage", "tube label", "tube carriage"],
    ...Array.from({ length: reminders }, (_, n) => `reminder ${n}`)
  ].map((purpose) => `${id} ${purpose}`)

describe.each([
  ["SQLite", "--db", async (name: string) => join(folder, `${name}.db`)],
  ["PostgreSQL", "--url", newDatabase]
])("in %s", (_, flag, createPlace) => {
  it.each(["stock", "fee", "carriage", "reminder", "refund"])(
    "the ledger is right after a kill at the 20th %s",
    async (kind) => {
      const [place, requests] = [await createPlace(`shop_${kind}`), [] as Array<Request>]
      const mustDie = () => requests.filter(({ purpose = "refund" }) => purpose.includes(kind)).length >= 20
      expect(await runShop("old", place, requests, mustDie)).toEqual([])
      const oldCount = requests.length
      expect((await runHere(folder, ["runs", "upgrade", flag, place])).stdout).toContain("from format 7 to 8")
      const outcomes = await runShop("new", place, requests)

      // The bank acts once for each key, so a key must always mean the same.
      const byKey = Map.groupBy(requests, ({ key }) => key)
      for (const [key, repeats] of byKey)
        expect(new Set(repeats.map(({ purpose, refunds }) => purpose ?? refunds)).size, key).toBe(1)
      expect(requests.length).toBeGreaterThan(oldCount)

      const acts = [...byKey.values()].map(([first]) => first!)
      const refunded = acts.flatMap(({ refunds }) => refunds ?? [])
      expect(new Set(refunded).size).toBe(refunded.length)
      expect(outcomes).toHaveLength(orderCount)
      for (const [n, { id, payload, status }] of outcomes.entries()) {
        const payments = acts.filter(({ purpose }) => purpose?.startsWith(`${id} `))
        const kept = payments.filter(({ key }) => !refunded.includes(key)).map(({ purpose }) => purpose!)
        expect(status, id).toBe(["done", "undone", "cancelled"][n % 3])
        expect(new Set(payments.map(({ purpose }) => purpose)).size, id).toBe(payments.length)
        if (payload === undefined) expect(kept.filter((purpose) => !purpose.includes("reminder"))).toEqual([])
        else {
          expect(payload).toMatchObject({ cents: 1321 })
          expect(kept.toSorted()).toEqual(purposesOf(id, payload.reminders).toSorted())
        }
      }
    }
  )
})
