import { assert } from "@effect/vitest"
import { Effect } from "effect"

export interface Context {
  readonly run: { readonly idempotencyKey: string }
}

/** A partner that acts once for each key. */
export class Bank {
  private readonly pieces = new Map<string, string>()
  private readonly refunded = new Map<string, string>()
  readonly faults: Array<string> = []
  isDown = true

  pay(piece: string, { run: { idempotencyKey: key } }: Context) {
    return Effect.sync(() => {
      if (this.refunded.has(key)) this.faults.push(`'${piece}' has a key that was undone`)
      if ((this.pieces.get(key) ?? piece) !== piece) this.faults.push(`'${piece}' has the key of another piece`)
      this.pieces.set(key, piece)
    })
  }

  readonly refund = ({
    run: { idempotencyKey: key, workKey }
  }: Context & { readonly run: { readonly workKey: string } }) =>
    Effect.sync(() => {
      if (!this.pieces.has(workKey)) this.faults.push(`the key '${workKey}' is unknown`)
      if ((this.refunded.get(workKey) ?? key) !== key) this.faults.push(`the key '${workKey}' is refunded twice`)
      this.refunded.set(workKey, key)
    })

  check(...kept: ReadonlyArray<string>): void {
    const left = [...this.pieces].flatMap(([key, piece]) => (this.refunded.has(key) ? [] : piece))
    assert.deepStrictEqual([this.faults, left.sort()], [[], [...kept].sort()])
  }
}
