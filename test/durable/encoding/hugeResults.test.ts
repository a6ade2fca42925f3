/** The results of branches and of `Durable.once` are measured before they are encoded. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { playWith } from "../../support/business.ts"
import { book, Ledger } from "../worker/once/ledger.ts"

/** Its JSON would have terabytes, so a test that encodes it does not end. */
let halves: unknown = ["a".repeat(1000)]
for (let level = 0; level < 40; level++) halves = [halves, halves]

class Crawl extends Workflow.durable("Crawl", { timeout: "1 day" })
  .store({ page: Schema.Unknown })
  .state("Fetch", Schema.Void, ["Done"])
  .exit("Done", Schema.Unknown)
  .start("Fetch") {}

const playWithoutServices = playWith(Layer.empty)

const runOnce = Effect.andThen(
  Durable.start(Crawl, undefined, { id: "c" }),
  Effect.delay(Durable.get(Crawl, "c"), "1 minute")
)

const crawlOf = (page: unknown) =>
  Crawl.implement({
    Fetch: Crawl.split("Fetch", { page: () => Effect.succeed(page), slow: () => Effect.sleep("10 minutes") })
      .journal({ page: Schema.Unknown })
      .join(Join.all, ({ results, to }) => to.Done(String(results.page).length))
  })

it.live.each([
  ["a".repeat(16_000), "The result of 'page', in state 'Fetch', has 16002 bytes, and the limit is 16000"],
  [halves, "The result of 'page', in state 'Fetch', has at least"]
] as const)("a branch's result above 16 times `payloadLimit` blocks its run (%#)", ([page, reason]) =>
  playWithoutServices(function* () {
    const run = yield* Effect.provide(runOnce, Durable.layer(crawlOf(page), { payloadLimit: 1000 }))
    expect(run).toMatchObject({ status: "blocked", reason: expect.stringContaining(reason) })
  })
)

it.live("a join can reduce a result above `payloadLimit`, and a stored result outlives a lower limit", () =>
  playWithoutServices(function* () {
    const layer = (payloadLimit: number) =>
      Durable.layer(crawlOf("a".repeat(15_000)), { payloadLimit, shutdownTimeout: 0 })
    yield* Effect.provide(runOnce, layer(1000))
    expect(yield* Effect.provide(Durable.wait(Crawl, "c"), layer(100))).toMatchObject({ payload: 15_000 })
  })
)

it.live("`Durable.once` writes no SQL if its payload is huge", () =>
  playWithoutServices(function* () {
    const ledger = new Ledger()
    const crawl = Crawl.implement({
      Fetch: Durable.once(({ to }: Workflow.Context<typeof Crawl, "Fetch">) => Effect.as(book("page"), to.Done(halves)))
    })
    const run = yield* Effect.provide(runOnce, Layer.provide(Durable.layer(crawl), ledger.layer))
    expect([run, ledger.booked]).toMatchObject([
      { status: "blocked", reason: expect.stringContaining("has at least") },
      []
    ])
  })
)
