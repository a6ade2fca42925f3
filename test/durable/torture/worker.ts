/**
 * A program that delivers parcels until all of them have ended. It halts where it is told to, and goes on when it is started again.
 * One of several goes on for the others until it is told to end.
 */
import { readSync, writeSync } from "node:fs"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Clock, Console, Effect, Layer, Random, Schedule } from "effect"
import * as Durable from "sluice/durable"
import { implementAsync } from "./asyncDelivery.ts"
import {
  Delivery,
  delivery,
  endingOf,
  Insurance,
  idOf,
  insurance,
  migrations,
  openAccount,
  parcelOf
} from "./delivery.ts"
import { fastClock } from "./fastClock.ts"
import { fileLedger, Ledger, readLedger } from "./ledger.ts"
import { type boundaries, filesOf, type Orders } from "./orders.ts"
import { storageOf } from "./storage.ts"

const orders: Orders = JSON.parse(process.argv[2]!)
const { folder, halt, life, parcels, share } = orders
const file = filesOf(folder).ledger

let passed = 0
const pass = (at: (typeof boundaries)[number]): void => {
  if (halt?.at !== at || ++passed !== halt.count) return
  if (halt.signal === "SIGKILL") ledger.tell("killed")
  if (halt.signal !== undefined) process.kill(process.pid, halt.signal)
  else {
    writeSync(1, "halted")
    readSync(0, Buffer.alloc(1))
  }
}

const ledger = fileLedger(file, life, () => pass("worked"))

let isStopping = false
process.once("SIGTERM", () => {
  isStopping = true
})

const storage = storageOf(orders)

const journal = Layer.effect(
  Durable.Journal,
  Effect.map(Durable.Journal, (journal) => ({
    ...journal,
    commit: (change) => {
      pass("committing")
      return Effect.tap(journal.commit(change), (committed) =>
        Effect.sync(() => {
          pass("committed")
          // It may have ended before it is told that it was taken for dead.
          if (isStopping && committed === "Lost") ledger.lose()
        })
      )
    },
    take: (served, now, limit) =>
      Effect.tap(journal.take(served, now, limit), (runs) => Effect.sync(() => runs.length > 0 && pass("taken"))),
    own: (changed, lost) =>
      journal.own(changed, () => {
        lost?.()
        ledger.lose()
      })
  }))
).pipe(Layer.provide(storage))

// By the fast clock, a minute and a half.
const options = { maxRecoveries: Number.MAX_SAFE_INTEGER, stopWithin: "1 day" } as const
const workflows = orders.isAsync
  ? implementAsync(ledger)
  : { delivery: Delivery.implement(delivery), insurance: Insurance.implement(insurance) }
const working = Durable.layer(workflows.delivery, { ...options, migrations }).pipe(
  Layer.provideMerge(Durable.layer(workflows.insurance, options)),
  Layer.provide(Layer.succeed(Ledger, ledger))
)
const live = (share?.isWorker === false ? Durable.client(Delivery) : working).pipe(
  Layer.provide(journal),
  Layer.provideMerge(storage)
)

const known = new Set(readLedger(file).flatMap((line) => (line.kind === "started" ? [line.run] : [])))

/** Goes on trying while the database is away: whoever starts a run or waits for one is told of that. */
const insist = <A, E extends { readonly _tag: string }, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.retry(effect, {
    schedule: Schedule.spaced("10 seconds"),
    while: ({ _tag }) => _tag === "JournalUnavailable" || _tag === "SqlError"
  })

/** Whoever sends it again, as it does not know whether it has, sends it once. */
const approval = { signal: "Approval", payload: "Ada", id: "approval" } as const

const deliver = (number: number) =>
  Effect.gen(function* () {
    const id = idOf(number)
    const ending = endingOf(number)
    if (!known.has(id)) {
      yield* insist(Durable.start(Delivery, parcelOf(number), { id }))
      if (ending !== "late" && ending !== "cancelled") yield* insist(Durable.signal(Delivery, id, approval))
      ledger.write({ kind: "started", run: id, key: id, what: "start" })
    }
    if (ending === "cancelled") {
      yield* Effect.sleep((yield* Random.next) * 200_000)
      yield* Effect.ignore(insist(Durable.cancel(Delivery, id)))
    }
    yield* Effect.exit(insist(Durable.wait(Delivery, id)))
  })

const { first, of } = share ?? { first: 0, of: 1 }
const own = Array.from({ length: parcels }, (_, number) => number).filter((number) => number % of === first)

const program = insist(openAccount).pipe(
  Effect.andThen(Console.log("ready")),
  // One of several has more to do than it does at once, so that it can be disturbed for some time.
  Effect.andThen(Effect.forEach(own, deliver, { concurrency: share === undefined ? "unbounded" : 20 })),
  Effect.andThen(Console.log("delivered")),
  Effect.andThen(share === undefined ? Effect.void : Effect.never),
  Effect.provide(live),
  // The database may be away just now.
  insist
)

NodeRuntime.runMain(Effect.provideServiceEffect(program, Clock.Clock, fastClock(share === undefined ? 1000 : 50)))
