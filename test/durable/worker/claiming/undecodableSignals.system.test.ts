/** Runs the tests of `undecodableSignals.ts` with the other journals. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { sqliteJournal, storedJournal } from "../../kinds.ts"
import { postgresJournal, serverOfTests } from "../../postgres.ts"
import { close, describeUndecodableSignals, hasPaid, lenient, pay, setUp, strict } from "./undecodableSignals.ts"

const server = serverOfTests()
const inServer = postgresJournal(() => server().url)

it.live(
  "in PostgreSQL, a process that is already running newer code handles a signal that an older process could not decode",
  () =>
    Effect.gen(function* () {
      const { beside } = yield* setUp(inServer)
      // The newer process starts only once, and claims no run until the signal has been set aside.
      let isAside = false
      const newer = (own: Journal): Journal => ({
        ...own,
        take: (...given) => Effect.suspend(() => (isAside ? own.take(...given) : Effect.succeed([]))),
        shortcuts: undefined,
        nextDue: (served) => Effect.suspend(() => (isAside ? own.nextDue(served) : Effect.undefined))
      })
      const older = (own: Journal): Journal => ({
        ...own,
        take: (...given) => Effect.suspend(() => (isAside ? Effect.succeed([]) : own.take(...given))),
        commit: (change) => {
          isAside ||= change.parts?.[0]?.kind === "aside"
          return own.commit(change)
        }
      })
      const paying = beside(strict, Effect.andThen(Effect.andThen(hasPaid(0), pay(20)), hasPaid(1)), older)
      expect(yield* beside(lenient, Effect.andThen(paying, close), newer)).toEqual([20])
      expect(isAside).toBe(true)
    })
)

describeUndecodableSignals("a storage", storedJournal)
describeUndecodableSignals("a file", sqliteJournal)
describeUndecodableSignals("a server", inServer)
