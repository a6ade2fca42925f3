/** With `--codec`, every command works on an encrypted journal. Without it, each one works or names the flag. */
import { copyFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { ConfigProvider, Console, Deferred, Effect, Schema, Struct } from "effect"
import { Workflow } from "sluice"
import { open } from "sluice/promise"
import { afterAll, expect, it, onTestFinished } from "vitest"
import { sluice } from "../../../src/operate/cli/command.ts"
import { installed } from "../../types/project.ts"
import { makeSourceProject, run, runHere } from "../cli/project.ts"
import { patiently } from "../outage.ts"
import { codec, codecWith } from "./codec.ts"
import { databases, markersIn } from "./databases.ts"
import { Order, order, outage } from "./orders.ts"

const newDatabase = databases()
const project = makeSourceProject()
afterAll(() => rmSync(project, { recursive: true }))
symlinkSync(installed("zod"), join(project, "node_modules", "zod"), "dir")
for (const file of ["orders.ts", "codec.ts"]) copyFileSync(join(import.meta.dirname, file), join(project, file))

const writeCodec = (name: string, expression: string): string => {
  writeFileSync(
    join(project, `${name}.ts`),
    `import { codecWith } from "./codec.ts"\nexport const codec = ${expression}`
  )
  return `--codec ${name}.ts`
}

const statuses = {
  done: "done",
  hold: "waiting",
  block: "blocked",
  back: "failed",
  later: "waiting",
  break: "blocked",
  paused: "paused"
} as const

type Situation = keyof typeof statuses

/** Starts a worker, and a run in each situation. Its index is its id. */
const service = async (kind: string, situations: ReadonlyArray<Situation>, isEncrypted = true) => {
  const db = await newDatabase(kind)
  const orders = await open(order, { journal: db.journal(isEncrypted ? codec : undefined), logger: false })
  onTestFinished(() => orders.close())
  const reaches = (id: string, status: string) =>
    expect.poll(async () => (await orders.get(id)).status, patiently).toBe(status)
  outage.isOn = true
  for (const [id, situation] of Object.entries(situations)) {
    const waitsFirst = situation === "break" || situation === "paused"
    await orders.start(`qq_${waitsFirst ? "hold" : situation}`, { id })
    if (waitsFirst) await reaches(id, "waiting")
    if (situation === "break") await orders.signal(id, { signal: "Tell", payload: "qq_break" })
    if (situation === "paused") await orders.pause(id)
    await reaches(id, statuses[situation])
  }
  outage.isOn = false
  const cli = (line: string, command = sluice) => runHere(project, [...line.trim().split(" "), ...db.flags], command)
  const serve = async (flags: string, use: (url: string) => Promise<void>) => {
    const url = Deferred.makeUnsafe<string>()
    const log = (line: string) => Deferred.doneUnsafe(url, Effect.succeed(line))
    let used: Promise<void> | undefined
    const visiting = Effect.flatMap(Deferred.await(url), (url) => Effect.promise(() => (used = use(url))))
    const { stderr } = await cli(`runs serve ${flags}`, (args) =>
      Console.consoleWith((console) =>
        Effect.raceFirst(Effect.provideService(sluice(args), Console.Console, { ...console, log }), visiting)
      )
    )
    await (used ?? expect.unreachable(stderr))
  }
  return { cli, db, orders, reaches, serve, plainText: async () => markersIn(JSON.stringify(await db.dump())) }
}

/** Without the codec, a command works silently, works and names the flag, or fails and names the flag. */
type Command = readonly [
  Situation,
  line: string,
  withoutCodec: "works" | "warns" | "fails",
  prints: string,
  status?: string
]

const commands: ReadonlyArray<Command> = [
  ["block", "list", "works", "503 from"],
  ["hold", "show ID", "works", "qq_store"],
  ["back", "show ID --json", "works", "503 from"],
  ["done", "show ID --follow", "works", "qq_done"],
  ["hold", "check orders.ts", "fails", "0 would stop"],
  ["block", "cancel --reason 503 --dry-run", "warns", "blocked at Route"],
  ["done", 'start orders.ts --id new --input "qq_start"', "fails", "new"],
  ["done", 'start orders.ts --id ID --input "qq_done"', "fails", ""],
  ["hold", 'signal ID Tell "qq_signal"', "fails", "", "done"],
  ["hold", 'signal ID Ask "qq_ask"', "fails", "qq_reply"],
  ["break", "skip-signal ID", "works", "", "waiting"],
  ["hold", "cancel ID --by qq_operator", "works", "", "cancelled"],
  ["hold", "terminate ID", "works", "", "cancelled"],
  ["hold", "pause ID", "works", "", "paused"],
  ["paused", "resume ID", "works", "", "waiting"],
  ["block", "retry ID", "fails", "", "done"],
  ["later", "retry ID --now", "works", "", "done"],
  ["block", 'retry ID --module orders.ts --from Done --payload "qq_from"', "fails", "", "done"],
  ["back", "undo-again ID", "fails", "", "undone"],
  ["back", "resolve ID --why qq_why", "fails", "", "undone"],
  ["done", "fork ID --from 3 --id copy --repeat", "fails", "copy"],
  ["block", "retry --status blocked", "fails", "runs changed", "done"],
  ["done", "purge ID --descendants", "works", "1 run deleted"],
  ["done", "upgrade", "works", "already"]
]

const situations = commands.map(([situation]) => situation)

it("this file tests every subcommand of `runs`", async () => {
  const { stdout } = await runHere(project, ["runs", "--help"])
  const listed = stdout.split("SUBCOMMANDS")[1]!.match(/(?<=^ {2})[a-z-]+/gm)
  expect(new Set(listed)).toEqual(new Set([...commands.map(([, line]) => line.split(" ")[0]), "move", "serve"]))
})

it.each(["SQLite", "PostgreSQL"])(
  "every command works with `--codec`, and stores no plain text (journal: %s)",
  async (kind) => {
    const { cli, plainText, reaches } = await service(kind, situations)
    for (const [id, [, line, , prints, status]] of Object.entries(commands)) {
      const ended = await cli(`runs ${line.replace("ID", id)} --codec codec.ts`)
      expect(ended, `${line}: ${ended.stderr}`).toEqual({
        code: 0,
        stdout: expect.stringContaining(prints),
        stderr: expect.not.stringContaining("codec")
      })
      if (status !== undefined) await reaches(id, status)
    }
    expect(await plainText()).toEqual([])
  }
)

it("without it, a command either takes effect and exits with 0, or changes nothing and names the flag", async () => {
  const { cli, reaches } = await service("PostgreSQL", situations)
  for (const [id, [situation, line, expected, , status]] of Object.entries(commands)) {
    const { code, stderr, stdout } = await cli(`runs ${line.replace("ID", id)}`)
    expect
      .soft([code === 0, (stdout + stderr).includes("`--codec")], `${line}: ${stderr}`)
      .toEqual([expected !== "fails", expected !== "works"])
    if (status !== undefined) await reaches(id, code === 0 ? status : statuses[situation])
  }
})

// Within one process, the Layers of a SQLite file share its codec. So most other tests use PostgreSQL.
it("a process of its own lacks the codec of a SQLite file, and a wrong key is refused in any process", async () => {
  const { cli, db } = await service("SQLite", ["hold"])
  const main = ["--import", "../../support/register.mjs", "../../../src/operate/cli/main.ts"]
  const ended = await run(import.meta.dirname, process.execPath, [
    ...main,
    "runs",
    "signal",
    "0",
    "Ask",
    '"x"',
    ...db.flags
  ])
  expect(ended).toEqual({ code: 1, stdout: "", stderr: expect.stringMatching(/plain text.*--codec/s) })
  expect(await cli(`runs cancel 0 ${writeCodec("other", "codecWith(3)")}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("cannot read the data of workflow 'Order'")
  })
})

it("no command mentions a codec on a plain journal", async () => {
  const { cli } = await service("SQLite", situations, false)
  for (const [id, [, line]] of Object.entries(commands))
    expect(await cli(`runs ${line.replace("ID", id)}`), line).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining("codec")
    })
})

it("`serve` shows and changes runs with the codec, and names the flag without it", async () => {
  const { plainText, reaches, serve } = await service("PostgreSQL", ["hold", "block", "back", "done"])
  const read = async (url: string, form?: Record<string, string>) =>
    (
      await fetch(
        url,
        form && { method: "POST", headers: { "sec-fetch-site": "same-origin" }, body: new URLSearchParams(form) }
      )
    ).text()
  await serve("", async (url) => {
    expect(await read(url)).toContain("/Order/3")
    for (const path of ["?reason=503", "/Order", "/Order/0", "/Order/1", "/Order/2", "/Order/3"])
      expect(await read(url + path), path).toContain("--codec")
  })
  for (const [id, module] of Object.entries(["", "orders.ts"]))
    await serve(`--codec codec.ts --by qq_operator ${module}`, async (url) => {
      expect(await read(`${url}?reason=503`)).toContain("/Order/1")
      expect(await read(`${url}/Order`)).toContain("503 from")
      for (const id of "0123") expect(await read(`${url}/Order/${id}`)).toContain("qq_store")
      await read(`${url}/Order/${id}`, { do: "cancel" })
      await reaches(id, "cancelled")
    })
  expect(await plainText()).toEqual([])
})

it.each(["", "--codec codec.ts"])("`move %s` keeps the runs encrypted", async (flag) => {
  const [{ cli, orders }, target] = [await service("SQLite", ["hold"]), await newDatabase("PostgreSQL")]
  await orders.close()
  expect(await cli(`runs move ${target.flags.join(" ")} ${flag}`)).toMatchObject({ code: 0 })
  await using moved = await open.client(Order, { journal: target.journal(codec) })
  expect(await moved.get("0")).toMatchObject({ payload: "qq_hold" })
  expect(markersIn(JSON.stringify(await target.dump()))).toEqual([])
})

it("`check --against` counts encrypted runs, with or without the codec", async () => {
  const { cli } = await service("PostgreSQL", ["hold"])
  await runHere(project, ["publish", "orders.ts"])
  for (const flag of ["", "--codec codec.ts"])
    expect(
      await cli(`check orders.ts --against ${join(project, "orders.published.ts")} --markdown ${flag}`)
    ).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("1 run in progress")
    })
})

it("SLUICE_CODEC names the module, unless the flag does", async () => {
  const { cli } = await service("PostgreSQL", ["hold"])
  const withVariable =
    (SLUICE_CODEC: string): typeof sluice =>
    (args) =>
      Effect.provideService(
        sluice(args),
        ConfigProvider.ConfigProvider,
        ConfigProvider.fromEnv({ env: { SLUICE_CODEC } })
      )
  expect((await cli("runs show 0", withVariable(join(project, "codec.ts")))).stdout).toContain("qq_store")
  expect((await cli("runs show 0 --codec codec.ts", withVariable("missing.ts"))).stdout).toContain("qq_store")
  expect((await cli("runs show 0", withVariable(""))).stdout).toContain("<redacted>")
})

it("a codec that cannot read the journal writes nothing", async () => {
  const { cli, db, orders } = await service("PostgreSQL", ["hold"])
  await orders.close()
  const dump = async () => Struct.pick(await db.dump(), ["sluice_run", "sluice_message"])
  const before = await dump()
  const mistakes = [
    [writeCodec("wrong", "codecWith(2)"), "cannot read the data"],
    [writeCodec("unauthenticated", "{ encode: btoa, decode: atob }"), "cannot read the data"],
    [writeCodec("unnamed", "[codecWith(2), codecWith(1)]"), "only the last codec may lack a `key`"],
    [writeCodec("async", "{ encode: async (text) => text, decode: async (text) => text }"), "is async"],
    [writeCodec("throwing", "{ encode() { throw new Error('no key') }, decode: String }"), "no key"],
    [writeCodec("none", "[]"), "exports `codec`"],
    ["--codec orders.ts", "exports `codec`"],
    ["--codec missing.ts", "There is no file"]
  ] as const
  for (const [flag, message] of mistakes)
    for (const line of ['signal 0 Tell "x"', 'start orders.ts --input "x"', "cancel --status running"])
      expect(await cli(`runs ${line} ${flag}`), flag).toMatchObject({
        code: 1,
        stderr: expect.stringContaining(message)
      })
  expect(await dump()).toEqual(before)
})

it("during a rotation, a new key gets a warning, and a list that lacks the workers' key is refused", async () => {
  const { cli, db, orders } = await service("PostgreSQL", ["hold"])
  await orders.close()
  const both = writeCodec("both", '[{ key: "new", ...codecWith(2) }, codecWith(1)]')
  expect(await cli(`runs signal 0 Tell "x" ${both}`)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("have not recorded the key")
  })
  await using rotated = await open(order, { journal: db.journal({ key: "new", ...codecWith(2) }), logger: false })
  await rotated.wait(await rotated.start("qq_done"))
  expect(await cli(`runs signal 0 Tell "x" ${both}`)).toMatchObject({ code: 0, stderr: "" })
  expect(await cli('runs signal 0 Tell "x" --codec codec.ts')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("cannot read the data")
  })
})

it("in a shared journal, the key of one workflow cannot write to the runs of another", async () => {
  const { cli, db } = await service("PostgreSQL", ["hold", "block"])
  const Ping = Workflow.durable("Ping", { timeout: "1 day" })
    .state("Send", Schema.Void, ["Sent"])
    .exit("Sent")
    .start("Send")
  await using pings = await open(Ping.implement({ Send: ({ to }) => to.Sent() }), { journal: db.journal(codecWith(4)) })
  await pings.wait(await pings.start())
  const flag = writeCodec("pings", "codecWith(4)")
  expect(await cli(`runs list --workflow Ping ${flag}`)).toMatchObject({ code: 0 })
  for (const line of ['signal 0 Tell "x"', 'start orders.ts --input "x"', "cancel 0", "retry 1"])
    expect(await cli(`runs ${line} ${flag}`), line).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("--codec")
    })
})

it("a bulk action changes the runs that it can read, names the others, and exits with 0", async () => {
  const { cli, db, orders } = await service("PostgreSQL", ["block"])
  await orders.close()
  outage.isOn = true
  {
    await using plain = await open(order, { journal: db.journal(), logger: false })
    await plain.start("qq_block")
    await expect.poll(() => plain.counts(), patiently).toEqual({ blocked: 2 })
  }
  expect(await cli("runs retry --status blocked")).toEqual({
    code: 0,
    stdout: "1 run changed, 1 skipped\n",
    stderr: expect.stringMatching(/Skipped run '0'.*--codec/)
  })
})
