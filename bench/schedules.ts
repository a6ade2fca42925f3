/**
 * Benchmarks many schedules that are all due in the same minute. Each is a run, as in the recipe "A schedule for each
 * customer". `npm run bench -- schedules` prints the cost of creating 100,000 of them in SQLite, and of firing them.
 * `--runs 1000` uses fewer.
 */
import assert from "node:assert/strict"
import { mkdtempSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { parseArgs } from "node:util"
import { Array, Clock, Cron, Effect, Layer, References, Schedule, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"

const runs = Number(parseArgs({ options: { runs: { type: "string", default: "100000" } } }).values.runs)
const Plan = Schema.NullOr(Schema.Struct({ cron: Schema.String, zone: Schema.String }))

class Digest extends Workflow.durable("Digest", { timeout: Infinity })
  .signal("Set", Plan)
  .state("Wait", Plan, ["Wait", "Send"])
  .state("Send", Plan, ["Wait"])
  .start("Wait") {}

const sent: Array<string> = []
/** The ids of the runs that have computed when they are next due. */
const planned = new Set<string>()

const digest = Digest.implement({
  Wait: Digest.wait("Wait", { Set: ({ signal, to }) => to.Wait(signal) }).after(
    ({ payload: plan, ...context }) => {
      if (plan === null) return Number.POSITIVE_INFINITY
      planned.add(context.run.id)
      return Cron.next(Cron.parseUnsafe(plan.cron, plan.zone), Workflow.now(context))
    },
    ({ payload, to }) => to.Send(payload)
  ),
  Send: ({ payload, run, to }) => {
    sent.push(run.id)
    return to.Wait(payload)
  }
})

const folder = mkdtempSync(join(tmpdir(), "sluice-schedules-"))
const filename = join(folder, "digests.db")
const live = Durable.layer(digest, { keep: { visits: 100 } }).pipe(Layer.provide(SqliteJournal.layer({ filename })))

/** Returns a clock that runs at normal speed but starts at `time`. */
const clockFrom = (time: string): Clock.Clock => {
  const real = Effect.runSync(Clock.clockWith(Effect.succeed))
  const offset = Date.parse(time) - Date.now()
  const now = (): number => Date.now() + offset
  return Object.assign(Object.create(real), { currentTimeMillisUnsafe: now, currentTimeMillis: Effect.sync(now) })
}

/**
 * Starts the engine with its clock set to `time`, runs `work`, and measures until every run has scheduled its next
 * tick.
 */
const measure = async (
  name: string,
  time: string,
  work: Effect.Effect<void, unknown, Layer.Success<typeof live>>
): Promise<void> => {
  planned.clear()
  const [began, usage] = [performance.now(), process.cpuUsage()]
  await work.pipe(
    Effect.andThen(Effect.repeat(Effect.void, { schedule: Schedule.spaced(100), until: () => planned.size === runs })),
    Effect.timeout("30 minutes"),
    Effect.provide(live),
    Effect.provideService(Clock.Clock, clockFrom(time)),
    Effect.provideService(References.MinimumLogLevel, "Warn"),
    Effect.runPromise
  )
  const { system, user } = process.cpuUsage(usage)
  const [seconds, micros, bytes] = [
    (performance.now() - began) / 1000,
    (system + user) / runs,
    statSync(filename).size / runs
  ].map(Math.round)
  console.log(`${name}: ${seconds} s; for each, ${micros} µs of processor time and ${bytes} bytes`)
}

try {
  const set = { signal: "Set", payload: { cron: "0 9 * * *", zone: "Europe/Berlin" }, start: { input: null } } as const
  const setting = Effect.forEach(Array.range(1, runs), (n) => Durable.signal(Digest, `customer-${n}`, set), {
    concurrency: 100,
    discard: true
  })
  await measure(`to set ${runs} schedules`, "2027-01-04T03:00:00+01:00", setting)
  await measure("their tick", "2027-01-04T09:00:00+01:00", Effect.void)
  assert.deepEqual([sent.length, new Set(sent).size], [runs, runs])
} finally {
  rmSync(folder, { recursive: true })
}
