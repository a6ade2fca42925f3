/** Once `trigger` has returned, a durable job's run starts exactly once, whichever processes stop. */
import { expect, it } from "@effect/vitest"
import { Effect, Exit, Layer, Logger, Schema, Scope } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Scheduler from "sluice/scheduler"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { encodedJournal } from "../../src/durable/journal/encodedJournal.ts"
import { jobNoteName } from "../../src/durable/journal/storedNames.ts"
import { codec } from "../operate/encryption/codec.ts"
import { untyped } from "../support/loose.ts"
import { passing } from "../support/processes.ts"

class Report extends Workflow.durable("Report", { timeout: "1 day" })
  .state("Write", Schema.String, ["Sent"])
  .exit("Sent")
  .start("Write") {}

class Jobs extends Scheduler.define("Jobs", {
  queue: Scheduler.job(Report, { input: "usual", overlap: "queue" }),
  latest: Scheduler.job(Report, { input: "usual", overlap: "cancel" })
}) {}

/** Each report takes an hour. */
const makeOffice = () => {
  const memory = new MemoryDatabase()
  const [sent, warnings] = [[] as Array<string>, [] as Array<string>]
  const report = Report.implement({
    Write: Report.wait("Write", {}).after("1 hour", ({ payload, to }) => {
      sent.push(payload)
      return to.Sent()
    })
  })
  const base = Layer.merge(
    Layer.sync(Durable.Journal, () => encodedJournal(make(memory), codec)),
    Logger.layer([Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))])
  )
  const process = Jobs.layer().pipe(Layer.provideMerge(Durable.layer(report)), Layer.provideMerge(base), Layer.fresh)
  const boot = Effect.gen(function* () {
    const scope = yield* Scope.fork(yield* Effect.scope)
    return { run: Effect.provide(yield* Layer.buildWithScope(process, scope)), stop: Scope.close(scope, Exit.void) }
  })
  return { boot, memory, sent, warnings }
}

const scenario = (
  body: (office: ReturnType<typeof makeOffice>) => Generator<Effect.Effect<unknown, unknown, Scope.Scope>>
) => passing(Effect.gen(() => body(makeOffice())))

const triggerThree = Effect.forEach([{ input: "a" }, {}, { input: "c" }], (options) => Jobs.trigger("queue", options))

it.live.each([0, 30, 90, 150])("queued runs start in order after a restart at minute %d", (minute) =>
  scenario(function* ({ boot, sent, warnings }) {
    const first = yield* boot
    const runs = yield* first.run(triggerThree)
    yield* Effect.delay(first.stop, minute * 60_000)
    const second = yield* boot
    yield* Effect.sleep("5 hours")
    expect([sent, warnings]).toEqual([["a", "usual", "c"], []])
    const stored = yield* second.run(Durable.list(Report))
    expect(stored.map(({ id }) => id).toReversed()).toEqual(runs.map(({ id }) => id))
  })
)

it.live("each queued run starts once if several processes know of it, and its sender learns the result", () =>
  scenario(function* ({ boot, sent, warnings }) {
    const first = yield* boot
    const runs = yield* first.run(triggerThree)
    yield* Effect.all([boot, boot])
    expect(yield* Effect.forEach(runs, (run) => run.await)).toMatchObject(runs.map(() => ({ _tag: "Success" })))
    yield* Effect.sleep("5 hours")
    expect([sent, warnings]).toEqual([["a", "usual", "c"], []])
  })
)

it.live("a process that is already running starts the queued runs of one that stops", () =>
  scenario(function* ({ boot, sent }) {
    const [first] = yield* Effect.all([boot, boot])
    yield* Effect.andThen(Effect.delay(first.run(triggerThree), "1 minute"), first.stop)
    yield* Effect.sleep("5 hours")
    expect(sent).toEqual(["a", "usual", "c"])
  })
)

it.live("`cancel` in another process drops the queued runs for good, and logs each once", () =>
  scenario(function* ({ boot, sent, warnings }) {
    const [first, second] = yield* Effect.all([boot, boot])
    const runs = yield* first.run(triggerThree)
    yield* Effect.delay(second.run(Jobs.cancel("queue")), "1 minute")
    expect(yield* Effect.forEach(runs, (run) => run.await)).toMatchObject(runs.map(() => ({ _tag: "Failure" })))
    yield* Effect.andThen(boot, Effect.sleep("5 hours"))
    expect(sent).toEqual([])
    expect(warnings.filter((warning) => warning.includes("drops the triggered run"))).toHaveLength(2)
  })
)

it.live('with `overlap: "cancel"`, only the latest run survives a restart', () =>
  scenario(function* ({ boot, sent }) {
    const first = yield* boot
    yield* first.run(Effect.forEach(["a", "b", "c"], (input) => Jobs.trigger("latest", { input })))
    yield* Effect.all([first.stop, boot, Effect.sleep("5 hours")])
    expect(sent).toEqual(["c"])
  })
)

it.live("a queued input passes through the journal's codec", () =>
  scenario(function* ({ boot, memory, sent }) {
    const first = yield* boot
    yield* first.run(Effect.forEach(["a", "4242 4242"], (input) => Jobs.trigger("queue", { input })))
    const state = yield* make(memory).note(jobNoteName("Jobs", "queue"))
    expect(state).toContain("stored")
    expect(state).not.toContain("4242 4242")
    yield* Effect.all([first.stop, boot, Effect.sleep("5 hours")])
    expect(sent).toEqual(["a", "4242 4242"])
  })
)

it.live("a run that 0.12.0 had queued without its input is reported once", () =>
  scenario(function* ({ boot, memory, warnings }) {
    yield* (yield* boot).stop
    const [journal, name] = [make(memory), jobNoteName("Jobs", "queue")]
    yield* journal.note(name, JSON.stringify({ ...JSON.parse((yield* journal.note(name))!), triggers: ["lost"] }))
    yield* Effect.all([boot, boot, Effect.sleep("1 hour")])
    expect(warnings).toEqual([expect.stringContaining("has not begun the triggered run 'lost'")])
  })
)

it.live("an invalid input fails `trigger`, and nothing is queued", () =>
  scenario(function* ({ boot }) {
    const { run } = yield* boot
    const exit = yield* Effect.exit(run(Jobs.trigger("queue", { input: untyped<string>(5) })))
    expect(Exit.hasDies(exit)).toBe(true)
    expect(yield* run(Jobs.status("queue"))).toMatchObject({ waiting: 0, failures: 0, running: { _tag: "None" } })
  })
)
