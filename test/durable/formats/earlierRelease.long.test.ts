/** Runs release 0.1.0c from its own sources, and checks how it behaves when the tables are upgraded to format 7. */
import { spawn } from "node:child_process"
import { symlinkSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { createInterface } from "node:readline"
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { upgradeFile } from "../../../src/durable/backends/sqlite/tables.ts"
import { executeSync } from "../../support/children.ts"
import { say, Talk, talk } from "../client/talk.ts"
import { newFile } from "../files.ts"
import { serverOfTests } from "../postgres.ts"
import { journalAt } from "./place.ts"

const server = serverOfTests()
const root = join(import.meta.dirname, "../../..")

/** Executes runs. For each line of its input, it starts one, and prints the result. */
const program = `
import { createInterface } from "node:readline"
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Postgres from "sluice/durable/postgres"
import * as Sqlite from "sluice/durable/sqlite"
import { open } from "sluice/promise"
class Talk extends Workflow.define("Talk").signal("Say", Schema.Number).signal("Knock", Schema.Number, { early: "drop" })
  .state("Listen", Schema.String, ["Heard"]).exit("Heard", Schema.Number).start("Listen") {}
const hear = ({ signal, to }) => to.Heard(signal)
const place = process.argv[2]
const journal = place.startsWith("postgres:") ? Postgres.layer({ url: place }) : Sqlite.layer({ filename: place })
let opened
for await (const id of createInterface(process.stdin)) {
  opened ??= open(Talk.implement({ Listen: Talk.wait("Listen", { Say: hear, Knock: hear }) }), { journal })
  console.log("=", await opened.then((talks) => talks.start("old", { id })).catch(String))
}`

it.live.each(["a file", "a server"])(
  "release 0.1.0c can no longer write to a journal that was upgraded to format 7 (location of the journal: %s)",
  (kind) =>
    Effect.gen(function* () {
      const file = yield* newFile
      const [cwd, place] = [dirname(file), kind === "a file" ? file : server().url]
      executeSync(
        "git",
        ["archive", "--output", join(cwd, "old.tar"), "e4a4cf55", "src", "test/support", "package.json"],
        { cwd: root }
      )
      executeSync("tar", ["xf", "old.tar"], { cwd })
      symlinkSync(join(root, "node_modules"), join(cwd, "node_modules"))
      writeFileSync(join(cwd, "old.mjs"), program)
      const begin = Effect.gen(function* () {
        const child = spawn(process.execPath, ["--import", "./test/support/register.mjs", "old.mjs", place], {
          cwd,
          stdio: ["pipe", "pipe", "inherit"]
        })
        const kill = Effect.sync(() => child.kill("SIGKILL"))
        yield* Effect.addFinalizer(() => kill)
        const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
        const start = (id: string) =>
          Effect.promise(async () => {
            child.stdin.write(`${id}\n`)
            while (true) {
              const { done, value } = await lines.next()
              if (done || value.startsWith("=")) return value
            }
          })
        return { kill, start }
      })
      const working = Effect.provide(Durable.layer(talk))
      const refusal = /JournalUnavailable.*format 7.*upgrade Sluice/

      const old = yield* begin
      expect(yield* old.start("t")).toBe("= t")
      yield* Effect.gen(function* () {
        const early = yield* Effect.flip(Effect.provide(say(1), Durable.client(Talk)))
        expect(early.message).toContain("those of an earlier release")
        yield* kind === "a file"
          ? upgradeFile(file)
          : Effect.scoped(Effect.flatMap(Durable.Journal, ({ own }) => own(() => {})))
        expect(yield* old.start("late")).toMatch(refusal)
        yield* old.kill
        expect(yield* (yield* begin).start("later")).toMatch(refusal)
        const runs = yield* working(
          say(1).pipe(Effect.andThen(Durable.wait(Talk, "t")), Effect.andThen(Durable.list(Talk)))
        )
        expect(runs).toMatchObject([{ id: "t", input: "old", payload: 1 }])
      }).pipe(Effect.provide(journalAt(place)))
    })
)
