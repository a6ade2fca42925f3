/** Executes the manual's recipe for dividing runs between servers. */
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import pg from "pg"
import { expect, it, onTestFinished, vi } from "vitest"
import { blocksOf, nameOf } from "../../support/blocks.ts"
import { startServer } from "../server.ts"

const root = join(import.meta.dirname, "../../..")
const blocks = blocksOf("capacity.md", readFileSync(join(root, "docs/production/capacity.md"), "utf8"))

const newServer = async () => {
  const server = await startServer()
  onTestFinished(() => server.end())
  const connect = async () => {
    const client = new pg.Client(server.url)
    await client.connect()
    onTestFinished(() => client.end())
    return async (text: string) => (await client.query(text)).rows
  }
  return { connect, sql: await connect(), url: server.url }
}

it("each tenant's runs stay on its server, also after a third is added", async () => {
  const [north, south, west] = [await newServer(), await newServer(), await newServer()]
  const folder = mkdtempSync(join(tmpdir(), "sluice-tenants-"))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  })
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"))
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }')
  for (const block of blocks) if (nameOf(block)) writeFileSync(join(folder, nameOf(block)!), block.code.join("\n"))
  const deploy = (servers: Record<string, string>) => {
    vi.stubEnv("JOURNAL_URLS", JSON.stringify(servers))
    return import(`${join(folder, "servers.ts")}?${Object.keys(servers)}`)
  }

  const first = await deploy({ north: north.url, south: south.url })
  for (const server of ["north", "south"]) await first.ordersOf({ server }).start({ item: "lamp" }, { id: server })
  expect(() => first.ordersOf({ server: "west" })).toThrow("west")
  await first.close()

  const second = await deploy({ north: north.url, south: south.url, west: west.url })
  onTestFinished(() => second.close())
  await second.ordersOf({ server: "west" }).start({ item: "lamp" }, { id: "west" })
  for (const [server, { sql }] of Object.entries({ north, south, west })) {
    const orders = second.ordersOf({ server })
    await orders.signal(server, { signal: "Paid" })
    await orders.wait(server)
    expect(await sql("select id, status from sluice.sluice_run")).toEqual([{ id: server, status: "done" }])
  }
})

it("the alert's query finds a transaction that holds a snapshot", async () => {
  const { connect, sql } = await newServer()
  const alert = blocks.find(({ info }) => info === "sql")!.code.join("\n")
  const report = await connect()
  const [{ pid }] = await report("select pg_backend_pid() as pid")
  await report("begin isolation level repeatable read; select 1")
  expect(await sql(alert)).toEqual([])
  expect(await sql(alert.replace("5 minutes", "0 minutes"))).toMatchObject([{ pid }])
})
