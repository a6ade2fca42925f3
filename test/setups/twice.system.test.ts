/** A process that has loaded a workflow twice, by a hot reload, or the package twice, in two bundles. */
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

/** Evaluates the module of a workflow. */
const evaluate = (text: string, library = own, version = 1) => {
  class Mail extends library.Workflow.define("Mail", { version })
    .state("Draft", Schema.Void, ["Sent"])
    .exit("Sent", Schema.String)
    .start("Draft") {}
  return { Mail, mail: Mail.implement({ Draft: ({ to }) => to.Sent(text) }) }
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

describe("a second Layer of a workflow", () => {
  it.live("warns on the same journal object", () =>
    Effect.gen(function* () {
      const journal = Layer.succeed(Durable.Journal, make())
      const layers = ["old", "new"].map((text) => Layer.provide(Durable.layer(evaluate(text).mail), journal))
      expect(yield* warningsOf(...layers)).toEqual(oldHandlers)
    })
  )

  it.live("warns on the same file, also if the package was loaded again", () =>
    Effect.gen(function* () {
      const file = yield* newFile
      expect(yield* warningsOf(inFile(file), inFile(file))).toEqual(oldHandlers)
      expect(yield* warningsOf(inFile(file), inFile(file, evaluate("new", other), other))).toEqual(oldHandlers)
    })
  )

  it.live("warns on the same schema of a server, and not on another one", () =>
    Effect.gen(function* () {
      const inSchema = (schema: string) =>
        Layer.provide(
          Durable.layer(evaluate("new").mail),
          Layer.effect(Durable.Journal, openIn(server().url, { schema }))
        )
      expect(yield* warningsOf(inSchema("one"), inSchema("other"), inSchema("one"))).toEqual(oldHandlers)
    })
  )

  it.live("does not warn of the same handlers, another version or another journal", () =>
    Effect.gen(function* () {
      const [file, same] = [yield* newFile, evaluate("same")]
      const others = [inFile(file, same), inFile(file, evaluate("next", own, 2)), inFile(yield* newFile)]
      expect(yield* warningsOf(inFile(file, same), ...others)).toEqual([])
    })
  )

  it.live("executes the runs, without a warning, once the first one is closed", () =>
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

describe("two copies of the package", () => {
  const defectOf = <A, E>(effect: Effect.Effect<A, E>) =>
    Effect.map(Effect.exit(Effect.provide(effect, logsOf("Warn").logger)), (exit) =>
      String(Cause.squash(causeOf(exit)))
    )

  it.live("are named when a definition does not find its Layer", () =>
    Effect.gen(function* () {
      const { Mail, mail } = evaluate("other", other)
      const durable = Layer.provide(Durable.layer(mail), MemoryJournal.layer)
      const defects = yield* Effect.all([
        defectOf(Effect.provide(Mail.run(), Workflow.layer(mail))),
        defectOf(Effect.provide(Mail.run(), durable)),
        defectOf(Effect.provide(other.Durable.start(Mail, undefined), durable)),
        defectOf(Effect.provide(Durable.start(evaluate("own").Mail, undefined), durable))
      ])
      for (const defect of defects)
        expect(defect).toMatch(/'Mail' belongs to another definition.*another copy of Sluice/)
    })
  )

  it.live("are named by a Layer that executes or calls a workflow of the other", () =>
    Effect.gen(function* () {
      const { Mail, mail } = evaluate("other", other)
      class Post extends Workflow.define("Post").state("Send", Schema.Void, ["Done"]).exit("Done").start("Send") {}
      const post = Post.implement({ Send: Workflow.call(Mail, () => undefined, { Sent: ({ to }) => to.Done() }) })
      const callee = other.Workflow.layer(mail)
      const warnings = yield* warningsOf(
        Layer.provide(Durable.layer(mail), MemoryJournal.layer),
        Layer.provide(Durable.layer(post), [MemoryJournal.layer, callee]),
        Layer.provide(Workflow.layer(post), callee)
      )
      expect(warnings).toEqual(Array(3).fill(expect.stringContaining("'Mail' was defined with another copy of Sluice")))
    })
  )

  it.live("let a run wait for a journal of the other that is not available", () =>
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
