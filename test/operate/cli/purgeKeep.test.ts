import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { Journal } from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { newFile } from "../../durable/files.ts"
import { newRun } from "../../durable/journal/journal.ts"
import { runHere } from "./project.ts"

const endRunTwoHoursAgo = Effect.gen(function* () {
  const journal = yield* Journal
  yield* journal.own(() => {})
  const { key } = yield* journal.create(newRun("o"))
  const since = Date.now() - 7_200_000
  yield* journal.commit({
    run: key,
    seq: 0,
    standing: { status: "done", since, wakeAt: undefined, waitsFor: [], notes: undefined, reason: undefined }
  })
})

it.live.each([
  { periods: ["0 seconds", "-0 seconds", "1.5 hours", "5 nanos", "0s", "90m", "1h30m"], code: 0, says: "done at" },
  { periods: ["30 days", "Infinity", "30d", "30D", "2w", "1h 90min"], code: 0, says: "ended less than" },
  { periods: ["-30 days", "-30d", "-1 nanos", "-Infinity"], code: 2, says: 'pass "0 seconds"' },
  { periods: ["3M", "2026-01-01", "now", "30", "−30d", "30d ago", ""], code: 2, says: "Expected a duration" }
])("`purge --keep` with $periods says $says", ({ code, periods, says }) =>
  Effect.gen(function* () {
    const filename = yield* newFile
    yield* Effect.provide(Effect.scoped(endRunTwoHoursAgo), SqliteJournal.layer({ filename }))
    for (const keep of periods) {
      const args = ["runs", "purge", "--status=done", "--dry-run", `--keep=${keep}`, "--db", filename]
      const ended = yield* Effect.promise(() => runHere(".", args))
      expect([ended.code, ended.stdout + ended.stderr], keep).toEqual([code, expect.stringContaining(says)])
    }
  })
)

it.live.each([
  ["--status done", 1, "needs `--keep`"],
  ["--since 3h --dry-run", 1, "needs `--keep`"],
  ["o --keep 3h", 1, "ended less than 3h ago"],
  ["o --keep 1h", 0, "1 run deleted"],
  ["o", 0, "1 run deleted"]
] as const)("`purge %s` exits with %i, and says %s", ([line, code, says]) =>
  Effect.gen(function* () {
    const filename = yield* newFile
    yield* Effect.provide(Effect.scoped(endRunTwoHoursAgo), SqliteJournal.layer({ filename }))
    const runs = (line: string) => Effect.promise(() => runHere(".", ["runs", ...line.split(" "), "--db", filename]))
    const ended = yield* runs(`purge ${line}`)
    expect([ended.code, ended.stdout + ended.stderr]).toEqual([code, expect.stringContaining(says)])
    expect((yield* runs("list")).stdout === "").toBe(code === 0)
  })
)
