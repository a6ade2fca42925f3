/** A stream marks the events of discarded work, whichever policy or join has discarded it. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { boot, play } from "../../../support/business.ts"
import { textsOf } from "../../../support/streams.ts"

class Answer extends Workflow.durable("Answer", { timeout: Infinity })
  .failure(Schema.Unknown)
  .event("Token", Schema.String, { keep: "all" })
  .state("Write", Schema.Void, ["Done"])
  .exit("Done")
  .start("Write") {}

type Context = Workflow.Context<typeof Answer, "Write">

const done = ({ to }: Pick<Context, "to">) => to.Done()
const writing =
  (token: string, then: Effect.Effect<void, string>) =>
  ({ emit }: Pick<Context, "emit">) =>
    Effect.andThen(emit.Token(token), Effect.delay(then, 2000))
const [good, bad, slow] = [
  writing("good", Effect.void),
  writing("bad", Effect.fail("down")),
  writing("slow", Effect.never)
]

it.live.each<[string, Handler<typeof Answer, "Write", "Done", unknown, never>, ReadonlyArray<string>]>([
  [
    "a state's timeout",
    Answer.task("Write", (context) => Effect.as(slow(context), done(context)))
      .timeout(5000)
      .catch(done),
    ["Discarded slow"]
  ],
  [
    "a branch's timeout",
    Answer.split("Write", { good, slow })
      .policy({ slow: (slow) => slow.timeout(5000) })
      .join(Join.allSettled, done),
    ["Kept good", "Discarded slow"]
  ],
  [
    "a failed join",
    Answer.split("Write", { good, bad }).join(Join.all, done).catch(done),
    ["Discarded good", "Discarded bad"]
  ],
  [
    "a failed join with compensations",
    Answer.split("Write", { good, bad })
      .undo({ good: () => Effect.void })
      .journal({ good: Schema.Void })
      .join(Join.all, done)
      .catch(done),
    ["Discarded good", "Discarded bad"]
  ]
])("the events of work that %s has discarded are marked", ([, Write, texts]) =>
  play(function* () {
    yield* boot(Durable.layer(Answer.implement({ Write })))
    const entries = yield* Answer.run(undefined, { id: "a" }).pipe(
      Effect.andThen(Stream.runCollect(Durable.stream(Answer, "a"))),
      Effect.provide(Durable.client(Answer))
    )
    expect(textsOf(entries)).toEqual(texts)
  })
)
