import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { executeSync } from "../../support/children.ts"
import { newFile } from "../files.ts"
import { newRun, to } from "../journal/journal.ts"
import { begin } from "../processes.ts"

describe("SQLite on a full disk", () => {
  it.effect("a failed write leaves no partial changes, and succeeds when it is retried after space is freed", () =>
    Effect.gen(function* () {
      const filename = yield* newFile
      const { journal, pid } = yield* begin({ filename })
      const limit = (bytes: string) => executeSync("prlimit", [`--fsize=${bytes}:`, "--pid", String(pid)])
      yield* journal.own(() => {})
      const { key } = yield* journal.create(newRun("o-1"))
      limit("200000")
      const change = (seq: number) => ({
        run: key,
        seq,
        next: to("Next", { payload: `"${"x".repeat(10_000)}"` }),
        cells: { n: String(seq) }
      })
      let seq = 0
      const write = Effect.forever(
        Effect.tap(
          Effect.suspend(() => journal.commit(change(seq))),
          () => Effect.sync(() => seq++)
        )
      )
      const { reason } = yield* Effect.flip(write)
      expect(reason).toMatch(/disk/)
      expect(seq).toBeGreaterThan(0)
      expect((yield* Effect.flip(journal.commit(change(seq)))).reason).toBe(reason)
      expect(yield* journal.find("Order", "o-1")).toMatchObject({ visit: { seq }, cells: { n: String(seq - 1) } })
      limit("unlimited")
      expect(yield* journal.commit(change(seq))).toBe("Written")
      expect(yield* journal.find("Order", "o-1")).toMatchObject({ visit: { seq: seq + 1 }, cells: { n: String(seq) } })
    })
  )
})
