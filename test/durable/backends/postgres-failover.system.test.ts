/** Tests running applications whose PostgreSQL server is replaced by its replica or restored from a backup. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber } from "effect"
import * as Durable from "sluice/durable"
import { isLong, long } from "../../support/long.ts"
import { startAddress } from "../address.ts"
import { newRun, standing } from "../journal/journal.ts"
import { startPooler } from "../pooler.ts"
import { openIn, until } from "../postgres.ts"
import { type Server, startServer } from "../server.ts"
import {
  client,
  eventually,
  go,
  idsOf,
  insist,
  outcome,
  outcomeOf,
  Parcel,
  Partner,
  parked,
  query,
  start,
  started,
  worker
} from "./shop.ts"

/** Long enough not to expire merely because the machine is busy. */
const lease = "5 seconds"

const [lost, later] = [idsOf("lost", 10), idsOf("later", 20)]

/** Starts two workers and a client, with runs at various stages. */
const openShop = Effect.fnUntraced(function* (url: string) {
  const partner = new Partner()
  const workers = [yield* worker(partner, url, { lease }), yield* worker(partner, url, { lease })] as const
  const front = yield* client(url, { lease })
  yield* until(query(url, "select from sluice.sluice_process"), ({ length }) => length === workers.length)
  /** The workers take turns, so each owns some of the runs. */
  const startAll = (ids: ReadonlyArray<string>) =>
    Effect.forEach(ids, (id, n) => workers[n % 2]!.run(insist(start(id))))
  const awaiting = (id: string) => Effect.forkScoped(front.run(insist(outcome(id))))

  const early = ["moved", "branched", "signalled", "parked"]
  partner.hold("pack moved", "label moved", "box branched", "label branched", "send signalled")
  partner.hold(...[...lost, ...later].map((id) => `pack ${id}`))
  yield* startAll(early)
  yield* partner.begun("pack moved", "box branched", "label branched")
  yield* front.run(Effect.forEach(["signalled", "parked"], parked))
  const waits = [yield* awaiting("parked")]

  /** Writes a transition, the result of a branch, a signal and starts. */
  const lastMoment = Effect.gen(function* () {
    partner.release("pack moved", "box branched")
    yield* front.run(go("signalled"))
    yield* startAll(lost)
    yield* partner.begun("label moved", "send signalled", ...lost.map((id) => `pack ${id}`))
    yield* until(
      query(url, "select from sluice.sluice_part where value like '%box of branched%'"),
      (rows) => rows.length > 0
    )
    waits.push(yield* awaiting(lost[0]!))
  })

  const linesOf = ({ log }: typeof front) => log.filter((line) => /PostgreSQL server (was|has)/.test(line))

  /**
   * Checks that every run ends with its own data, and that only the writes that the server lost are forgotten or
   * repeated.
   */
  const expectRecovery = Effect.fnUntraced(function* (hasLost: boolean) {
    yield* eventually(() => workers.every((one) => linesOf(one).length > 0))
    // The new runs are under way while the steps of the lost ones end.
    yield* startAll(later)
    yield* partner.begun(...later.map((id) => `pack ${id}`))
    yield* until(front.run(Effect.option(Durable.get(Parcel, later[0]!))), ({ _tag }) => _tag === "Some")
    partner.releaseAll()

    const kept = [...early, ...later, ...(hasLost ? [] : lost)]
    if (hasLost) yield* front.run(insist(parked("signalled")))
    for (const id of kept) if (hasLost || id !== "signalled") yield* front.run(insist(go(id)))
    expect(yield* front.run(Effect.forEach(kept, (id) => insist(outcome(id))))).toEqual(kept.map(outcomeOf))
    const listed = yield* front.run(Durable.list(Parcel, { limit: 100 }))
    expect(listed.map(({ id }) => id).sort()).toEqual(kept.toSorted())
    expect(yield* Fiber.join(waits[0]!)).toBe(outcomeOf("parked"))
    expect(yield* Effect.catch(Fiber.join(waits[1]!), ({ _tag }) => Effect.succeed(_tag))).toBe(
      hasLost ? "RunNotFound" : outcomeOf(lost[0]!)
    )

    expect(partner.withWrongKeys).toEqual([])
    expect(kept.filter((id) => partner.count(`send ${id}`) === 0)).toEqual([])
    const repeated = ["box branched", "box moved", "label branched", "label moved", "pack moved", "send signalled"]
    expect(partner.repeated).toEqual(hasLost ? repeated : [])
    const line = hasLost ? /^Warn: .*failover or a restored backup/ : /^Info: .*restarted or replaced/
    for (const one of workers) expect(linesOf(one)).toEqual([expect.stringMatching(line)])
  })

  return { lastMoment, expectRecovery }
})

type Address = Awaited<ReturnType<typeof startAddress>>

/** What happens to the old primary after the failover. */
const oldPrimaryBehaviours = {
  "is dead": (old) => Effect.promise(old.crash),
  "only reads": (old) =>
    query(old.url, "alter system set default_transaction_read_only = on", "select pg_reload_conf()"),
  "is silent": (_, address) => Effect.sync(address.silence),
  "still writes": () => Effect.void
} satisfies Record<string, (old: Server, address: Address) => Effect.Effect<unknown, unknown>>

/**
 * The workers leave an old primary at different moments. If it still writes, the last worker could take over the runs
 * that the first has left there, so which steps are repeated would depend on timing.
 */
const preventTakeovers = (old: Server) =>
  query(
    old.url,
    "create function skip_row() returns trigger language plpgsql as 'begin return null; end'",
    `create trigger keep_owner before update on sluice.sluice_run
      for each row when (old.owner is distinct from new.owner) execute function skip_row()`
  )

type Route = "directly" | "through a pooler on each server" | "through one pooler"

const failOver = Effect.fnUntraced(function* (
  route: Route,
  behaviour: keyof typeof oldPrimaryBehaviours,
  isBehind: boolean
) {
  const primary = yield* started(() => startServer())
  const replica = yield* started(() => startServer({ follows: primary.url }))
  const entrance = (server: { readonly url: string }, isPooled: boolean) =>
    isPooled ? started(() => startPooler(server.url)) : Effect.succeed(server)
  const before = yield* entrance(primary, route === "through a pooler on each server")
  const after = yield* entrance(replica, route === "through a pooler on each server")
  const address = yield* started(() => startAddress(before.url))
  const shop = yield* openShop((yield* entrance(address, route === "through one pooler")).url)
  const promote = Effect.promise(replica.promote)

  if (isBehind) {
    const [written] = yield* query<{ lsn: string }>(primary.url, "select pg_current_wal_lsn()::text as lsn")
    const replayed = query(replica.url, `select where pg_last_wal_replay_lsn() >= '${written!.lsn}'`)
    yield* until(replayed, (rows) => rows.length > 0)
    // From here on, the replica gets nothing.
    yield* promote
  } else {
    yield* query(primary.url, "alter system set synchronous_standby_names = '*'", "select pg_reload_conf()")
    yield* until(
      query(primary.url, "select from pg_stat_replication where sync_state = 'sync'"),
      (rows) => rows.length > 0
    )
  }
  yield* shop.lastMoment
  if (isBehind && behaviour === "still writes") yield* preventTakeovers(primary)
  yield* oldPrimaryBehaviours[behaviour](primary, address)
  // The address may change before the replica accepts writes.
  address.pointTo(after.url)
  if (!isBehind) yield* promote
  yield* shop.expectRecovery(isBehind)
})

describe("failover to a replica", () => {
  const allBehaviours = ["is dead", "only reads", "is silent", "still writes"] as const
  const all = [true, false].flatMap((isBehind) => [
    ...allBehaviours.map((behaviour) => ["directly", behaviour, isBehind] as const),
    ...allBehaviours.map((behaviour) => ["through a pooler on each server", behaviour, isBehind] as const),
    // One pooler keeps its connections to an old primary that stays up, whatever its clients do.
    ["through one pooler", "is dead", isBehind] as const
  ])
  for (const [route, fate, isBehind] of isLong ? all : all.slice(0, 1))
    it.live(
      `replicated runs finish after a replica replaces the primary server (setup: connected ${route}, replica ${isBehind ? "was behind" : "has everything"}, old primary ${fate})`,
      () => failOver(route, fate, isBehind)
    )

  long.it.live("a worker that takes over a run on the old primary repeats its step with the same idempotency key", () =>
    Effect.gen(function* () {
      const primary = yield* started(() => startServer())
      const address = yield* started(() => startAddress(primary.url))
      const partner = new Partner()
      partner.hold("pack order")
      const switchingWorker = yield* worker(partner, address.url, { lease })
      yield* switchingWorker.run(start("order"))
      yield* partner.begun("pack order")
      const replica = yield* started(() => startServer({ follows: primary.url }))
      // This worker never switches. It has its own partner, so that we can tell which worker made a call.
      const stalePartner = new Partner()
      yield* worker(stalePartner, primary.url, { lease })

      yield* Effect.promise(replica.promote)
      address.pointTo(replica.url)
      yield* stalePartner.begun("pack order")
      partner.releaseAll()
      yield* switchingWorker.run(insist(go("order")))

      expect(yield* switchingWorker.run(insist(outcome("order")))).toBe(outcomeOf("order"))
      expect(stalePartner.keysOf("pack order")).toEqual(partner.keysOf("pack order"))
    })
  )
})

if (isLong)
  describe("a client that is only waiting for a run switches to the new primary, although the old primary still accepts writes", () => {
    for (const isPooled of [false, true])
      it.live(isPooled ? "through a pooler" : "directly", () =>
        Effect.gen(function* () {
          const primary = yield* started(() => startServer())
          yield* Effect.scoped(
            Effect.flatMap(client(primary.url), ({ run }) => run(Effect.andThen(start("order"), go("order"))))
          )
          const replica = yield* started(() => startServer({ follows: primary.url }))
          const entrance = (server: Server) =>
            isPooled ? started(() => startPooler(server.url)) : Effect.succeed(server)
          const [before, after] = [yield* entrance(primary), yield* entrance(replica)]
          const address = yield* started(() => startAddress(before.url))
          const front = yield* client(address.url, { lease: "1 second" })
          const waiting = yield* Effect.forkScoped(front.run(outcome("order")))
          yield* until(query(primary.url, "select from sluice.sluice_run where is_awaited"), ({ length }) => length > 0)
          yield* Effect.promise(replica.promote)
          address.pointTo(after.url)
          yield* worker(new Partner(), address.url)
          // Without a notification, the client would only notice the ended run after 30 seconds.
          expect(yield* Effect.timeout(Fiber.join(waiting), "25 seconds")).toBe(outcomeOf("order"))
        })
      )
  })

describe("a database server losing recent writes", () => {
  // The worker has not noticed the loss yet, so the rollback is the first operation to report it.
  it.live.each(isLong ? ["cancel", "undo"] : ["cancel"])(
    "a worker cannot roll back a child run after the database loses the worker's recent writes (request to the child: %s)",
    (how) =>
      Effect.gen(function* () {
        const primary = yield* started(() => startServer())
        // The long lease ensures that no heartbeat detects the loss first.
        const journal = yield* openIn(primary.url, { lease: "1 hour" })
        yield* journal.own(() => {})
        const parent = yield* journal.create(newRun("caller"))
        const { key } = yield* journal.create(newRun("callee"))
        const status = how === "cancel" ? "waiting" : "done"
        yield* journal.commit({ run: key, seq: 0, standing: standing(status) })
        const undo: Effect.Effect<unknown, Durable.JournalUnavailable> =
          how === "cancel"
            ? journal.send({ workflow: "Order", id: "callee" }, { kind: "cancel", name: "", payload: "null", at: 3000 })
            : journal.revise({ run: key, seq: 0, standing: standing("undoing") }, ["done"])
        yield* journal.commit({ run: parent.key, seq: 0, standing: standing("undoing") })
        // A missing receipt is the only sign that the process would get of a server that has lost writes.
        yield* query(primary.url, "delete from sluice.sluice_receipt")
        expect(yield* Effect.flip(undo)).toMatchObject({ reason: "The server has lost writes of this process" })
        expect(yield* journal.find("Order", "callee")).toMatchObject({ status })
        expect(yield* journal.inbox([key])).toEqual([])
        // Afterwards, an operator can do the same in this process.
        yield* undo
      })
  )
})

/** Each makes a backup, and returns a function that restores it. */
const backups = {
  "a dump": async ({ tool, url }) => {
    await tool("pg_dump", "--format=custom", "--file=dump", url)
    return () => tool("pg_restore", "--clean", "--single-transaction", "--dbname", url, "dump")
  },
  "a copy of the files": (server) => server.backUp()
} satisfies Record<string, (server: Server) => Promise<() => Promise<unknown>>>

long.describe("restoring a backup while workers are running", () => {
  const all = [true, false].flatMap((isPooled) =>
    (["a copy of the files", "a dump"] as const).map((kind) => [kind, isPooled] as const)
  )
  // The runs must use the data and the idempotency keys that the backup holds.
  for (const [kind, isPooled] of isLong ? all : all.slice(0, 1))
    it.live(
      `runs resume from their backed-up state after the database is restored (setup: ${kind}, workers connected ${isPooled ? "through a pooler" : "directly"})`,
      () =>
        Effect.gen(function* () {
          const server = yield* started(() => startServer())
          const shop = yield* openShop((isPooled ? yield* started(() => startPooler(server.url)) : server).url)
          const restore = yield* Effect.promise<() => Promise<unknown>>(() => backups[kind](server))
          yield* shop.lastMoment
          yield* Effect.promise(restore)
          yield* shop.expectRecovery(true)
        })
    )
})
