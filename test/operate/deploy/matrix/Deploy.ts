/** Two versions of a module, which a test can publish and check with the CLI, and execute one after the other. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { type DateTime, type Duration, Effect, Layer, Logger, type Scope } from "effect"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { expect, onTestFinished } from "vitest"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../../support/processes.ts"
import { installed } from "../../../types/project.ts"
import { type Ended, runHere } from "../../cli/project.ts"
import { World, worlds } from "./world.ts"

// biome-ignore lint/suspicious/noExplicitAny: The modules are generated, so the compiler cannot know their exports.
type Untyped = any

/** One version of the application. */
export class Release {
  readonly module: Untyped
  private readonly group: Untyped

  constructor(module: Untyped) {
    const exported: Array<Untyped> = [...Object.values(module), module.makeOrder?.()]
    const migrations = module.forgetsMigrations ? [] : exported.filter((value) => value?.from && value.cases)
    this.module = module
    this.group = exported
      .filter((value) => value?.graph?.policies)
      .reduce(
        (group, workflow) =>
          group.add(workflow, {
            migrations: migrations.filter(({ to }) => to.name === workflow.graph.name),
            ...(workflow === module.order && module.options)
          }),
        Durable.group()
      )
  }

  /** Executes runs for some time, and then stops in the middle of their steps. */
  work(duration: Duration.Input): Effect.Effect<void, unknown, Durable.Journal> {
    return Effect.provide(Effect.sleep(duration), this.workers({ shutdownTimeout: 0 }))
  }

  /** Executes runs until none is due, which also works in real time. */
  workUntilIdle(): Effect.Effect<DateTime.Utc | undefined, unknown, Durable.Journal> {
    return Durable.work(this.workers(), { timeout: "5 minutes" })
  }

  private workers(options?: object): Layer.Layer<never, unknown, Durable.Journal> {
    return this.group.layer(options)
  }

  start(id: string, input: unknown) {
    return this.asClient(Durable.start(this.module.Order, input as never, { id }))
  }

  signal(id: string, name: string, payload?: unknown) {
    return this.asClient(this.module.Order.signal(id, name, payload))
  }

  cancel(id: string) {
    return this.asClient(Durable.cancel(this.module.Order, id))
  }

  get(id: string) {
    return this.asClient(Durable.get(this.module.Order, id))
  }

  statusOf(id: string): Effect.Effect<string, never, Durable.Journal> {
    return this.get(id).pipe(
      Effect.map(({ status }) => status),
      Effect.catchCause(() => Effect.succeed("unreadable"))
    )
  }

  private asClient(effect: Untyped): Effect.Effect<Untyped, unknown, Durable.Journal> {
    return Effect.provide(effect, this.group.client) as Untyped
  }
}

const header = (folder: string) => `import { Effect, Option, Schema, SchemaTransformation } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as z from "zod"
import { worlds } from "${new URL("world.ts", import.meta.url)}"
const world = worlds.get(${JSON.stringify(folder)})
const { saw, undo, work } = world
`

/** The new module may import this file, to migrate from the old definitions. */
export const oldPublishedFile = "../v1/order.published.js"

let deployCount = 0

export class Deploy {
  readonly world = new World()
  // Node caches modules by path, so a folder must not get the name of one that an earlier test has removed.
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), `sluice-deploy-${deployCount++}-`)))
  readonly database = join(this.folder, "runs.db")

  /** Writes and publishes both versions. Their files are removed when the test ends. */
  static async of(before: string, after: string): Promise<Deploy> {
    const deploy = new Deploy()
    await deploy.publish("v1", before)
    await deploy.publish("v2", after)
    return deploy
  }

  constructor() {
    mkdirSync(join(this.folder, "node_modules"))
    for (const name of ["effect", "zod", "arktype"])
      symlinkSync(installed(name), join(this.folder, "node_modules", name), "dir")
    writeFileSync(join(this.folder, "package.json"), JSON.stringify({ type: "module" }))
    worlds.set(this.folder, this.world)
    onTestFinished(() => {
      worlds.delete(this.folder)
      rmSync(this.folder, { recursive: true })
    })
  }

  write(version: string, code: string): void {
    mkdirSync(join(this.folder, version), { recursive: true })
    writeFileSync(join(this.folder, version, "order.js"), header(this.folder) + code)
  }

  async publish(version: string, code: string): Promise<void> {
    this.write(version, code)
    expect(await this.sluice("publish", `${version}/order.js`)).toMatchObject({ code: 0, stderr: "" })
  }

  publishedFile(version: string): string {
    return join(this.folder, version, "order.published.js")
  }

  sluice(...args: ReadonlyArray<string>): Promise<Ended> {
    return runHere(this.folder, args)
  }

  check(...flags: ReadonlyArray<string>): Promise<Ended> {
    return this.sluice("check", "v2/order.js", "--against", this.publishedFile("v1"), ...flags)
  }

  async load(version: string): Promise<Release> {
    return new Release(await import(pathToFileURL(join(this.folder, version, "order.js")).href))
  }

  /** Runs a scenario in virtual time, or in real time on SQLite, whose `database` the CLI can read afterwards. */
  async playReleases<A>(
    scenario: (old: Release, now: Release) => Effect.fn.Return<A, unknown, Durable.Journal | Scope.Scope>,
    backend: "memory" | "sqlite" = "memory"
  ): Promise<A> {
    const [old, now] = [await this.load("v1"), await this.load("v2")]
    const journal =
      backend === "memory"
        ? Layer.succeed(Durable.Journal, make(new MemoryDatabase()))
        : SqliteJournal.layer({ filename: this.database })
    const playing = Effect.scoped(Effect.gen(() => scenario(old, now)))
    return Effect.runPromise(
      Effect.provide(backend === "memory" ? passing(playing) : playing, [journal, Logger.layer([])])
    )
  }
}

/** What a deploy did to the parked runs, and what the check had said about it. */
export interface Outcome {
  readonly harms: ReadonlyArray<string>
  readonly check: Ended
}

/** The check is `silent` if it passes, and says nothing that it would not also say of an unchanged schema. */
export const verdictOf = ({ code, stdout }: Ended): string => {
  if (code !== 0) return { 1: "fails", 3: "unsure" }[code!] ?? `exits with ${code}`
  const isRemark = (line: string) => /warning|not looked at/.test(line) && !line.includes("assumed to be unchanged")
  return stdout.split("\n").some(isRemark) ? "warns" : "silent"
}
