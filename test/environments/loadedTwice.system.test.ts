/** Tests a process that has loaded a workflow twice (after a hot reload), or the package twice (from two bundles). */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { beforeAll, describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Schema, Scope } from "effect"
import * as MemoryJournal from "sluice/durable/memory"
import { make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { newFile, newFolder } from "../durable/files.ts"
import { openIn, serverOfTests } from "../durable/postgres.ts"
import { causeOf } from "../support/runs.ts"
import { bundle } from "./bundle.ts"
import * as own from "./library.ts"
import { logsOf } from "./logs.ts"

const { Durable, SqliteJournal, Workflow } = own

const server = serverOfTests()

let other: typeof own
beforeAll(() =>
  Effect.gen(function* () {
    const file = join(yield* newFolder, "library.mjs")
    writeFileSync(file, yield* Effect.promise(() => bundle("library.ts", "esm", "external")))
    other = yield* Effect.promise(() => import(pathToFileURL(file).href))
  }).pipe(Effect.scoped, Effect.runPromise)
)

/** Simulates loading a workflow's module, which creates a new definition and new handlers each time. */
const evaluate = (text: string, library = own, version = 1) => {
  class Mail extends library.Workflow.durable("Mail", { version, timeout: Infinity })
    .state("Draft", Schema.Void, ["Sent"])
    .exit("Sent", Schema.String)
    .start("Draft") {}
  return { Mail, mail: Mail.implement({ Draft: ({ to }) => to.Sent(text) }) }
}

/** An in-memory workflow that the other copy of the package has defined. */
const evaluateInMemory = () => {
  class Mail extends other.Workflow.define("Mail").state("Draft", Schema.Void, ["Sent"]).exit("Sent").start("Draft") {}
  return { Mail, mail: Mail.implement({ Draft: ({ to }) => to.Sent() }) }
}

/** Builds Layers, each with its own journal Layer, and returns the warnings. */
const warningsOf = <E>(...layers: ReadonlyArray<Layer.Layer<never, E>>) => {
  const { lines, logger } = logsOf("Warn")
  const building = Effect.forEach(layers, (layer) => Layer.build(Layer.fresh(layer)))
  return building.pipe(Effect.scoped, Effect.provide(logger), Effect.as(lines))
}

const inFile = (filename: string, { mail } = evaluate("new"), library = own) =>
  Layer.provide(library.Durable.layer(mail), library.SqliteJournal.layer({ filename }))

const oldHandlers = [expect.stringMatching(/'Mail' has a second Layer for version 1.*old handlers still run.*dispose/)]

describe("registering a workflow twice", () => {
  // This happens after a hot reload, for example.
  it.live("a second `Durable.layer` on the same journal warns that the old handlers remain in use", () =>
    Effect.gen(function* () {
      const journal = Layer.succeed(Durable.Journal, make())
      const layers = ["old", "new"].map((text) => Layer.provide(Durable.layer(evaluate(text).mail), journal))
      expect(yield* warningsOf(...layers)).toEqual(oldHandlers)
    })
  )

  // It also warns if it comes from another copy of the package.
  it.live("a second `Durable.layer` warns if both layers use the same SQLite file", () =>
    Effect.gen(function* () {
      const file = yield* newFile
      expect(yield* warningsOf(inFile(file), inFile(file))).toEqual(oldHandlers)
      expect(yield* warningsOf(inFile(file), inFile(file, evaluate("new", other), other))).toEqual(oldHandlers)
    })
  )

  // A layer on a different schema gives no warning.
  it.live(
    "a second `Durable.layer` on the same PostgreSQL schema warns that the first layer's handlers are still in use",
    () =>
      Effect.gen(function* () {
        const inSchema = (schema: string) =>
          Layer.provide(
            Durable.layer(evaluate("new").mail),
            Layer.effect(Durable.Journal, openIn(server().url, { schema }))
          )
        expect(yield* warningsOf(inSchema("one"), inSchema("other"), inSchema("one"))).toEqual(oldHandlers)
      })
  )

  // There is no conflict with the same handlers, another version or another journal.
  it.live("a second `Durable.layer` warns only if its handlers conflict with the first layer's", () =>
    Effect.gen(function* () {
      const [file, same] = [yield* newFile, evaluate("same")]
      const others = [inFile(file, same), inFile(file, evaluate("next", own, 2)), inFile(yield* newFile)]
      expect(yield* warningsOf(inFile(file, same), ...others)).toEqual([])
    })
  )

  it.live(
    "a second `Durable.layer` executes the workflow with its own handlers, and without a warning, once the first layer is closed",
    () =>
      Effect.gen(function* () {
        const [filename, scope, { Mail, mail }] = [yield* newFile, yield* Scope.make(), evaluate("new")]
        yield* Layer.buildWithScope(inFile(filename, evaluate("old")), scope)
        yield* Scope.close(scope, Exit.void)
        const { lines, logger } = logsOf("Warn")
        const live = Durable.layer(mail).pipe(Layer.provide(SqliteJournal.layer({ filename })), Layer.provide(logger))
        expect(yield* Effect.provide(Mail.run(), live)).toMatchObject({ payload: "new" })
        expect(lines).toEqual([])
      })
  )
})

describe("two loaded copies of the package", () => {
  const defectOf = <A, E>(effect: Effect.Effect<A, E>) =>
    Effect.map(Effect.exit(Effect.provide(effect, logsOf("Warn").logger)), (exit) =>
      String(Cause.squash(causeOf(exit)))
    )

  it.live("starting a run fails with an explanation if the definition and Layer come from different copies", () =>
    Effect.gen(function* () {
      const { Mail, mail } = evaluate("other", other)
      const durable = Layer.provide(Durable.layer(mail), MemoryJournal.layer)
      const inMemory = evaluateInMemory()
      const defects = yield* Effect.all([
        defectOf(Effect.provide(inMemory.Mail.run(), Workflow.layer(inMemory.mail))),
        defectOf(Effect.provide(Mail.run(), durable)),
        defectOf(Effect.provide(other.Durable.start(Mail, undefined), durable)),
        defectOf(Effect.provide(Durable.start(evaluate("own").Mail, undefined), durable))
      ])
      for (const defect of defects)
        expect(defect).toMatch(/'Mail' belongs to another definition.*another copy of Sluice/)
    })
  )

  it.live("a Layer warns about a workflow that was defined with another copy of Sluice", () =>
    Effect.gen(function* () {
      const { Mail, mail } = evaluate("other", other)
      class Post extends Workflow.durable("Post", { timeout: Infinity })
        .state("Send", Schema.Void, ["Done"])
        .exit("Done")
        .start("Send") {}
      const post = Post.implement({ Send: Workflow.call(Mail, () => undefined, { Sent: ({ to }) => to.Done() }) })
      const inMemory = evaluateInMemory()
      class Note extends Workflow.define("Note").state("Send", Schema.Void, ["Done"]).exit("Done").start("Send") {}
      const note = Note.implement({
        Send: Workflow.call(inMemory.Mail, () => undefined, { Sent: ({ to }) => to.Done() })
      })
      const warnings = yield* warningsOf(
        Layer.provide(Durable.layer(mail), MemoryJournal.layer),
        Durable.layer(post).pipe(Layer.provide(other.Durable.layer(mail)), Layer.provide(MemoryJournal.layer)),
        Layer.provide(Workflow.layer(note), other.Workflow.layer(inMemory.mail))
      )
      expect(warnings).toEqual(Array(3).fill(expect.stringContaining("'Mail' was defined with another copy of Sluice")))
    })
  )

  it.live("a run retries its commit after a `JournalUnavailable` error that comes from another copy of Sluice", () =>
    Effect.gen(function* () {
      const [journal, { Mail, mail }] = [make(), evaluate("sent")]
      const outages = [new other.JournalUnavailable({ reason: "away" })]
      const commit: typeof journal.commit = (change) => Effect.suspend(() => outages.pop() ?? journal.commit(change))
      const live = Layer.provide(Durable.layer(mail), [
        Layer.succeed(Durable.Journal, { ...journal, commit }),
        logsOf("Warn").logger
      ])
      expect(yield* Effect.provide(Mail.run(), live)).toMatchObject({ payload: "sent" })
      expect(outages).toEqual([])
    })
  )
})
