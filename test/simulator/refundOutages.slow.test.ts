/** Plays races of children that block on a loser's refund, and are then retried. */
import { expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

it("generated races block on a refund after a shipment, and keep their winners through a retry", async () => {
  let hits = 0
  for (let seed = 0; seed < 300; seed++) {
    const life = generate(seed, { journal: "memory" })
    if (life.steps.length > 2 || !life.faults?.some(({ refund, times }) => refund && times === 99)) continue
    const { trace, violation } = await withStorages((storages) => simulate(life, storages))
    expect(violation, `seed ${seed}`).toBeUndefined()
    if (/ pay \S*S0z.* is blocked .*CompensationFailed.* -- retry/s.test(trace.join("\n"))) hits++
  }
  expect(hits).toBeGreaterThanOrEqual(5)
})
