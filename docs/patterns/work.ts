/** What the patterns share: fake work that records when it ran, and whether it is still in effect. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Clock, Effect } from "effect"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Testing from "sluice/testing"
import { expect, onTestFinished } from "vitest"

/** One line for each call of `work`, with its times in virtual seconds: "pack 0-2", or "pack stopped at 1". */
export const trace: Array<string> = []

/** The work that is in effect, by idempotency key. */
export const ledger = new Map<string, string>()

const currentSecond = Effect.map(Clock.currentTimeMillis, (millis) => Math.round(millis / 1000))

/** Takes some seconds and returns `name`. With `run`, the work also has an effect in the ledger. */
export const work = Effect.fnUntraced(function* (name: string, seconds = 1, run?: { readonly idempotencyKey: string }) {
  const start = yield* currentSecond
  yield* Effect.onInterrupt(Effect.sleep(seconds * 1000), () =>
    Effect.map(currentSecond, (second) => void trace.push(`${name} stopped at ${second}`))
  )
  trace.push(`${name} ${start}-${yield* currentSecond}`)
  if (run) ledger.set(run.idempotencyKey, name)
  return name
})

export const undoWork = (run: { readonly workKey: string }) => Effect.sync(() => void ledger.delete(run.workKey))

export const reset = () => {
  trace.length = 0
  ledger.clear()
}

export const effects = () => [...ledger.values()].sort()

export const effectsInOrder = () => [...ledger.values()]

/** A SQLite file that a test can open several times, as a restarted process would. */
export const newJournal = () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-patterns-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return SqliteJournal.layer({ filename: join(folder, "runs.db") })
}

/** Checks that the run reaches an exit, and that no crash changes its result or its effects. */
export const assertSurvives: typeof Testing.assertSurvives = (report) => {
  expect(["done", "undone"]).toContain(report.run.status)
  Testing.assertSurvives(report)
}
