/**
 * Replays the executions in `test/laws/trace/quick.tsv`: a sample of the laws' matrix and of the simulator's scenarios,
 * chosen to reach the code that guards payments and refunds.
 *
 * If only a hash differs, run `npm run trace -- --show NAME` here and on the previous commit, and compare. `npm run trace`
 * regenerates the hashes. A commit that changes one must explain why, because runs in flight depend on both.
 */
import { expect, it } from "vitest"
import { hashesOf, readTrace, record } from "../../laws/trace/trace.ts"

for (const { keys, writes, ...play } of readTrace("quick.tsv"))
  it(`a disturbed run keeps the laws, its idempotency keys and its journal writes (${`${play.name} ${play.moment}`.trim()})`, async () => {
    const recorded = await record(play)
    expect(recorded.breaches).toEqual([])
    expect(hashesOf(recorded)).toEqual({ keys, writes })
  })
