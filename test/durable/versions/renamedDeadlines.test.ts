/** A `since: "first"` deadline follows its state through a rename, and goes to no other state. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { compare } from "../../operate/deploy/compare.ts"
import { endAndFork } from "../../support/forks.ts"
import { untyped } from "../../support/loose.ts"
import { minute, Office } from "../worker/office.ts"

const day = 86_400_000

describe.each(["the wait's deadline", "a second timer"])("renaming a state (timer: %s)", (timer) => {
  const release = (version: number, name: string) => {
    const state = untyped<"Approve">(name)
    const Offer = Workflow.durable("Offer", { version: untyped<1>(version), timeout: Infinity })
      .signal("Next")
      .signal("Save")
      .state(state, Schema.Int, ["Editing", "Expired"])
      .state("Editing", Schema.Int, [state])
      .exit("Expired")
      .start(state)
    const wait = Offer.wait(state, { Next: ({ payload, to }) => to.Editing(payload) })
    const waiting =
      timer === "a second timer" ? untyped<typeof wait>(wait.after("9 days", ({ to }) => to.Expired())) : wait
    const workflow = Offer.implement({
      [state]: waiting.after("1 day", ({ to }) => to.Expired(), { since: "first" }),
      Editing: Offer.wait("Editing", { Next: ({ payload, to }) => to[state](payload), Save: ({ stay }) => stay() })
    })
    return { Offer, name, workflow }
  }
  const releases = [release(1, "Approve"), release(2, "Review"), release(3, "Check")]
  const { Offer } = releases[0]!
  /** Offers over 100 go back to `Editing`, so for them the new state is a different one. */
  const migrations = releases.slice(1).map((next, index) => {
    const old = releases[index]!
    const move = ({ payload, to }: { payload: number; to: Record<string, (payload: number) => unknown> }) =>
      to[payload > 100 ? "Editing" : next.name]!(payload)
    return Durable.migrate(old.Offer, untyped<never>(next.Offer), untyped<never>({ states: { [old.name]: move } }))
  })
  const layer = (version: number) =>
    Durable.layer(releases[version - 1]!.workflow, untyped<never>({ migrations: migrations.slice(0, version - 1) }))

  // Each action has its own process, whose version is the digit. The offer is in `Editing` before the first.
  it.effect.each([
    ["2 Next", 1, true],
    ["3 Next", 1, true],
    ["2 Save, 3 Next", 1, true],
    ["2 Save, 1 Next", 1, true],
    ["2 Next, 2 Next, 3 Next", 1, true],
    ["1 Next, 2 Next, 3 Next", 1, true],
    ["2 fork, 2 Next", 1, true],
    ["2 Next, 2 fork, 2 Next", 1, true],
    ["2 Next, 2 rewind, 2 Next", 1, true],
    ["2 Next", 500, false]
  ] as const)("after '%s', an offer of %d keeps its deadline: %s", ([actions, amount, isKept]) =>
    Effect.gen(function* () {
      const office = new Office()
      let id = yield* office.process(layer(1), Durable.start(Offer, amount))
      for (const [version, action] of `1 Next, ${actions}`.split(", ").map((words) => words.split(" ")))
        yield* office.process(
          layer(Number(version)),
          Effect.gen(function* () {
            const { Offer } = releases[Number(version) - 1]!
            if (action === "fork") id = yield* endAndFork(Offer, id, { from: 1 })
            else if (action === "rewind") yield* Durable.retry(Offer, id, { visit: 1, repeat: true })
            else yield* Offer.signal(id, untyped<"Next">(action))
          })
        )
      const { wakeAt } = yield* office.process(Durable.client(Offer), Effect.andThen(minute, Durable.get(Offer, id)))
      expect(wakeAt?.epochMilliseconds).toBe(isKept ? day : day + 120_000)
    })
  )

  it("the deploy check warns of the runs whose history cannot show the rename", () => {
    const { problems, warnings } = compare(releases[0]!.workflow, releases[1]!.workflow, migrations.slice(0, 1))
    expect(problems).toEqual([])
    expect(warnings).toMatchObject([{ name: "Approve", problem: expect.stringContaining("starts again in 'Review'") }])
  })
})
