import type { Duration, Effect } from "effect"
import { Join, Workflow } from "sluice"

export interface QuorumOptions<Question, Answer, E, R> {
  readonly providers: ReadonlyArray<(question: Question) => Effect.Effect<Answer, E, R>>
  /** How many providers must answer. */
  readonly needed: number
  readonly timeout: Duration.Input
}

/** Asks all providers concurrently, and interrupts the others as soon as enough have answered. */
export const makeQuorum = <const Name extends string, Question, Answer, E, R>(
  name: Name,
  { needed, providers, timeout }: QuorumOptions<Question, Answer, E, R>
) => {
  const Quorum = Workflow.define(name)
    .state("Ask", Workflow.type<Question>(), ["Answered", "TooFew"])
    .exit("Answered", Workflow.type<ReadonlyArray<Answer>>())
    .exit("TooFew")
    .start("Ask")

  return Quorum.implement({
    Ask: Quorum.forEach(
      "Ask",
      () => providers,
      ({ item: ask, payload }) => ask(payload)
    )
      .policy((provider) => provider.timeout(timeout))
      .join(Join.atLeast(needed), ({ results, to }) => to.Answered(results.successes.map(({ value }) => value)))
      .catchTag("QuorumNotReached", ({ to }) => to.TooFew())
  })
}
