/** Children that outlast their own timeout, in each kind of call, with and without a kill. */
import { expect, it } from "vitest"
import type { Event, Life, Step } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const child = { steps: [{ id: "S0a", undo: true }, { id: "S0z" }], expires: true } as const

const calls: Record<string, Partial<Step>> = {
  "a state": {},
  "a state with a catch": { catch: "next" },
  branches: { kind: "split" },
  "items with a catch": { kind: "forEach", name: true, fallback: true, journal: true },
  "a tolerant join": { kind: "split", join: "allSettled" }
}

const kill: Event = { act: "kill", step: "S0z", after: 59_950, down: 5000 }

it.each(Object.entries(calls).flatMap(([name, call]) => [false, true].map((isKilled) => ({ name, call, isKilled }))))(
  "the order ends after its child's timeout (call: $name, killed: $isKilled)",
  async ({ call, isKilled }) => {
    const life: Life = {
      retriesAtEnd: true,
      steps: [{ id: "S0", child, ...call }],
      faults: [{ step: "S0z", times: 99 }],
      events: isKilled ? [kill] : []
    }
    const { cases, ledger, violation } = await withStorages((storages) => simulate(life, storages))
    expect([violation, ledger.at(-1)]).toEqual([undefined, "o-1 is done"])
    expect(JSON.stringify(cases)).toMatch(/Children, (timed out|rollbacks after a timeout)/)
  }
)
