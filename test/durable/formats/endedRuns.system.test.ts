/** Runs that earlier releases left as failed or cancelled open whole, and an operator can still deal with them. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { quietly, workUntilIdle } from "./continued.ts"
import { copiesFrom } from "./copies.ts"
import * as marks from "./marks/runs.ts"
import * as repairs from "./names/repairs.ts"
import * as rests from "./names/rests.ts"
import { service, setDown } from "./names/service.ts"

const server = serverOfTests()
const age = "25 days"

const { Mark } = marks
const { Repair, Tally } = repairs
const { Rest } = rests

const begin = Effect.suspend(() => {
  service.isLeaving = false
  service.requests = []
  return setDown()
})

/** Returns the requests of a run, with `~` for its id and the random characters that follow. */
const requestsOf = (id: string) =>
  service.requests
    .filter((request) => request.startsWith(`${id}/`))
    .map((request) => request.replace(/[\w-]+\/[0-9a-z]{8}\b/g, "~"))

const refusal = { _tag: "RunNotReady", needs: expect.stringContaining("`retry` needs") }

const statesOf = (visits: ReadonlyArray<{ readonly state?: string | undefined }>) =>
  visits.map(({ state }) => state).join(" ")

/** Since format 8, the failures of these workflows block their runs. `records/` has the ended runs of later formats. */
const endedCopiesFrom = (folder: string) => copiesFrom(folder, age, server).filter(([, , , format]) => format < 8)

describe.each(endedCopiesFrom("names"))("database: %s", (_, copy) => {
  it.live("a failed run keeps its history and failure, cannot be retried, and its fork gets new keys", () =>
    Effect.gen(function* () {
      const checking = Effect.gen(function* () {
        yield* begin
        expect(statesOf(yield* Durable.history(Repair, "r-failed"))).toBe(
          "Hold Open Quote Price Excuse Check Parts Object Book Close Ship"
        )
        expect(yield* Effect.flip(Durable.wait(Repair, "r-failed"))).toBe("ship is down")
        expect(yield* Effect.flip(Durable.retry(Repair, "r-failed"))).toMatchObject({ ...refusal, status: "failed" })
        for (const id of ["t-signal", "t-work"]) {
          expect(yield* Effect.flip(Durable.retry(Tally, id))).toMatchObject({ ...refusal, status: "failed" })
          expect(statesOf(yield* Durable.history(Tally, id))).toBe("Hold Count Round Ship")
          expect(yield* Effect.flip(Durable.wait(Tally, id))).toBe("ship is down")
        }
        yield* Durable.fork(Tally, "t-signal", { from: 0, id: "again", repeat: true })
        yield* Durable.signal(Tally, "again", { signal: "Add", payload: 4 })
        yield* workUntilIdle(repairs.live)
        expect((yield* Durable.wait(Tally, "again")).payload).toBe(4)
        expect(requestsOf("again")).toEqual(["~/1 add", "~/3 ship"])
        expect(["r-failed", "t-signal", "t-work"].flatMap(requestsOf)).toEqual([])

        // Both of these rollbacks fail, and each keeps two steps to undo.
        yield* workUntilIdle(rests.live)
        service.requests = []
        yield* Durable.undoAgain(Rest, "s-Rollback")
        yield* Durable.resolve(Rest, "s-limited", "Undone by hand")
        yield* workUntilIdle(rests.live)
        expect(requestsOf("s-Rollback")).toEqual(["~/2/undo/0 given up of ~/2", "~/1/undo/0 last attempt of ~/1"])
        expect(requestsOf("s-limited")).toEqual([])
        expect(yield* Durable.toUndo(Rest, "s-limited")).toEqual([])

        // The old release's undos are unknown, whereas those since the upgrade are recorded.
        const resultsOf = (id: string) =>
          Effect.map(Durable.history(Rest, id), (steps) =>
            steps.flatMap(({ undos = [] }) => undos.map(({ result }) => result))
          )
        expect(yield* resultsOf("s-Rollback")).toEqual(["failed", "done"])
        expect(yield* resultsOf("s-limited")).toEqual(["failed", "resolved", "resolved"])
        const failed = yield* Durable.history(Repair, "r-failed")
        expect(failed.filter(({ undos, undosUnknown }) => undos !== undefined || !undosUnknown)).toEqual([])
        expect((yield* Durable.history(Tally, "again")).filter(({ undosUnknown }) => undosUnknown)).toEqual([])
      })
      yield* Effect.provide(checking, Layer.provideMerge(Layer.merge(repairs.client, rests.client), yield* copy))
    }).pipe(Effect.scoped, quietly)
  )
})

describe.each(endedCopiesFrom("marks"))("database: %s", (_, copy) => {
  it.live("a failed and a terminated run keep their histories, cannot be retried, and their forks get new keys", () =>
    Effect.gen(function* () {
      const checking = Effect.gen(function* () {
        yield* begin
        expect(statesOf(yield* Durable.history(Mark, "failed"))).toBe("Plan Hold Approve Ship")
        expect(yield* Effect.flip(Durable.wait(Mark, "failed"))).toBe("refused")
        expect(statesOf(yield* Durable.history(Mark, "terminated"))).toBe("Plan Call")
        for (const [id, status] of [
          ["failed", "failed"],
          ["terminated", "cancelled"]
        ] as const)
          expect(yield* Effect.flip(Durable.retry(Mark, id))).toMatchObject({ ...refusal, status })
        for (const id of ["failed", "terminated"])
          yield* Durable.fork(Mark, id, { from: 1, id: `${id}-again`, repeat: true })
        yield* Durable.signal(Mark, "failed-again", { signal: "Approval" })
        yield* workUntilIdle(marks.live)
        expect((yield* Durable.get(Mark, "failed-again")).status).toBe("done")
        expect(["failed", "terminated", "failed-again", "terminated-again"].map(requestsOf)).toEqual([
          [],
          [],
          ["~/0 hold"],
          ["~/0/1/0 book"]
        ])
      })
      yield* Effect.provide(checking, Layer.provideMerge(Durable.client(Mark), yield* copy))
    }).pipe(Effect.scoped, quietly)
  )
})
