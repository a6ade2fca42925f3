/** Loading a run takes time for each of its branches, so a large `forEach` does not leave memory after every signal. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, playWith } from "../../../support/business.ts"

class Ballot extends Workflow.durable("Ballot", { timeout: Infinity })
  .signal("Vote")
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

const playBallot = playWith(Durable.client(Ballot))

it.live.each([
  [50, ["waiting", "waiting"]],
  [51, ["running", "waiting"]]
] as const)(
  "a run waits for a moment before it parks only if it has over 50 signal branches (%i)",
  ([count, statuses]) =>
    playBallot(function* () {
      const voters = Ballot.forEach("Ask", () => Array.range(1, count), Workflow.signal("Vote"))
      yield* boot(Durable.layer(Ballot.implement({ Ask: voters.join(Join.all, ({ to }) => to.Done()) })))
      yield* Durable.start(Ballot, undefined, { id: "b" })
      const runs = yield* Effect.replicateEffect(Effect.delay(Durable.get(Ballot, "b"), 30), 2)
      expect(runs.map(({ status }) => status)).toEqual(statuses)
    })
)
