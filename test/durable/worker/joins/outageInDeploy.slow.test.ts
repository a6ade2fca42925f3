/** Release 0.6.0, from its own sources, and this build take a forEach over from each other in the middle of an outage. */
import { mkdtempSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, describe, expect, it } from "@effect/vitest"
import { Array, Effect, Layer } from "effect"
import { boot, play } from "../../../support/business.ts"
import { extract } from "../../../support/commits.ts"
import { keepUp } from "../../../support/processes.ts"
import { billingOf, chargeCounts, currentRelease, forms, letterKeyCounts, untilLetter } from "./outage.ts"

const folder = mkdtempSync(join(tmpdir(), "sluice-release-"))
afterAll(() => rmSync(folder, { recursive: true }))
extract("7e3ee1d2", ["src", "package.json"], folder)
symlinkSync(join(import.meta.dirname, "../../../../node_modules"), join(folder, "node_modules"))
const load = (path: string) => import(join(folder, "src", path))

const releases: Readonly<Record<string, typeof currentRelease>> = {
  "0.6.0": { ...(await load("index.ts")), Durable: await load("durable/index.ts") },
  current: currentRelease
}

const count = 16
const sequences = ["current, 0.6.0", "0.6.0, current", "current, 0.6.0, current", "0.6.0, current, 0.6.0"]
const cases = sequences.flatMap((sequence) => ["crash", "shutdown"].map((stop) => ({ sequence, stop })))

describe.each(forms)("a takeover in the middle of a catch (%s)", (form) => {
  it.live.each(cases)("keeps every key ($sequence, by $stop)", ({ sequence, stop }) =>
    play(function* ({ bank, memory }) {
      const counts = form === "stored children"
      const builds = sequence
        .split(", ")
        .map((name) => billingOf(bank, { form, counts, concurrency: 3 }, releases[name]))
      let turn = 0
      const workers = Layer.suspend(() => builds[turn]!.workers)
      const kill = stop === "crash" ? yield* keepUp(memory, workers) : undefined
      let shutDown = kill === undefined ? yield* boot(workers) : Effect.void
      const deploy = Effect.gen(function* () {
        while (turn < builds.length - 1) {
          yield* untilLetter(bank, 5 + 6 * turn)
          turn++
          kill?.()
          yield* shutDown
          if (kill === undefined) shutDown = yield* boot(workers)
        }
      })
      yield* Effect.forkScoped(deploy)
      const { status, store } = yield* billingOf(bank, { form }).bill(count)
      expect([status, turn, store.letters]).toEqual(["done", builds.length - 1, counts ? count : 0])
      expect(letterKeyCounts(bank, count)).toEqual(Array.replicate(1, count))
      // The first items had reached their catches before any takeover.
      if (form !== "retried children") expect(chargeCounts(bank, 6)).toEqual(Array.replicate(1, 6))
    })
  )
})
