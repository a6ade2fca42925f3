/**
 * A split of plain functions runs in its caller's fiber and keeps its own timer, unless something watches the run. Every
 * combination of branches, join function and policies must tell the same story on both paths.
 */
import { expect, it } from "@effect/vitest"
import { Cause, Effect, Option, References, Schema, type Scope } from "effect"
import { Join, Workflow } from "sluice"
import * as Observer from "sluice/observer"
import type { Task } from "sluice/types"
import { say, storyOf } from "../../../support/story.ts"

class Quote extends Workflow.define("Quote")
  .failure(Schema.Unknown)
  .state("Ask", Schema.Void, ["Book"])
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

type Ask = Task<typeof Quote, "Ask", "Book", unknown, never, unknown>
type Context = Pick<Workflow.Context<typeof Quote, "Ask">, "to">
type Work = Effect.Effect<unknown, unknown, Scope.Scope>

/** Acquires a resource and forks a fiber, both of which say when they end. */
const using = (name: string, work: Work): Work =>
  Effect.gen(function* () {
    yield* Effect.addFinalizer(() => say(`${name} released`))
    yield* Effect.forkChild(Effect.ensuring(Effect.never, say(`${name}'s fiber ended`)), { startImmediately: true })
    yield* work
  })

const works: Readonly<Record<string, (name: string) => Work>> = {
  "succeeds immediately": () => Effect.void,
  "fails immediately": (name) => Effect.fail(name),
  succeeds: (name) => using(name, Effect.sleep(30)),
  fails: (name) => using(name, Effect.delay(Effect.fail(name), 30)),
  hangs: (name) => using(name, Effect.ensuring(Effect.never, Effect.sleep(7)))
}

const recover = ({ to }: Context) => Effect.as(using("catch", Effect.sleep(11)), to.Book())

const chains: Readonly<Record<string, (Ask: Ask) => Ask>> = {
  "no policy": (Ask) => Ask,
  timeout: (Ask) => Ask.timeout(50),
  catch: (Ask) => Ask.catch(recover),
  "timeout, catch": (Ask) => Ask.timeout(50).catch(recover),
  "catch, timeout": (Ask) => Ask.catch(recover).timeout(35),
  "timeout, timeout": (Ask) => Ask.timeout(80).timeout(50),
  "timeout, retry": (Ask) => Ask.timeout(50).retry({ times: 1 }),
  "failing catch, catch": (Ask) => Ask.catch(() => Effect.delay(Effect.fail("again"), 3)).catch(recover)
}

const Book = ({ to }: Workflow.Context<typeof Quote, "Book">) => Effect.as(say("book"), to.Done())

const sayLocation = (cause: Cause.Cause<unknown>) => {
  const path = Option.map(Workflow.failureContext(cause), ({ attempt, path }) => `${path} ${attempt}`)
  return say(`at ${Option.getOrNull(path)} in ${Cause.pretty(cause).match(/Quote\.\w+/g)}`)
}

const runOf = (Ask: Ask) => Effect.tapCause(Quote.implement({ Ask, Book }).run(), sayLocation)
const watched = Effect.provide(Observer.layer(() => {}))

it.live.each(Object.entries(chains))("an observer changes nothing that a split does (policies: %s)", ([, chain]) =>
  Effect.gen(function* () {
    for (const [branchEnd, branch] of Object.entries(works))
      for (const [joinEnd, join] of Object.entries(works)) {
        if (!branchEnd.startsWith("succeeds") && joinEnd !== "succeeds") continue
        const split = Quote.split("Ask", { a: () => branch("branch") })
        const run = runOf(chain(split.join(Join.all, ({ to }) => Effect.as(join("join"), to.Book()))))
        const tell = (run: Work) => storyOf(Effect.timeout(run, 1000))
        expect(yield* tell(run), `the branch ${branchEnd}, the join ${joinEnd}`).toBe(yield* tell(watched(run)))
      }
  })
)

it.live("a branch's timeout limits only that branch, although the state keeps its own timer", () =>
  Effect.gen(function* () {
    const Ask = Quote.split("Ask", { a: () => Effect.never, b: () => Effect.delay(say("b"), 30) })
      .policy({ a: (a) => a.timeout(10).catch(({ error }) => say(error._tag)) })
      .join(Join.all, ({ to }) => to.Book())
    expect(yield* storyOf(runOf(Ask.timeout(50)))).toBe("10 BranchTimeout, 30 b, 30 book, 30 Done")
  })
)

it.live("a run ends the same wherever Effect's scheduler makes it yield", () =>
  Effect.gen(function* () {
    const Ask = Quote.split("Ask", { a: () => say("a") }).join(Join.all, ({ to }) => Effect.as(say("join"), to.Book()))
    for (let operations = 3; operations < 40; operations++) {
      const run = Effect.provideService(runOf(Ask), References.MaxOpsBeforeYield, operations)
      expect(yield* storyOf(run)).toBe("0 a, 0 join, 0 book, 0 Done")
    }
  })
)

// `setTimeout` fires immediately if its delay does not fit into 31 bits.
it.live.each([2 ** 31 - 1, 2 ** 31])("on the real clock, a limit of %i ms does not end a join early", (millis) =>
  Effect.gen(function* () {
    const Ask = Quote.split("Ask", { a: () => Effect.sleep(10) })
      .join(Join.allSettled({ within: millis }), ({ results, to }) =>
        results.successes.length === 1 ? Effect.succeed(to.Book()) : Effect.fail("early")
      )
      .timeout(millis)
    expect(yield* Quote.implement({ Ask, Book: ({ to }) => to.Done() }).run()).toMatchObject({ _tag: "Done" })
  })
)
