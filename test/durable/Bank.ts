import { assert } from "@effect/vitest"
import { Effect } from "effect"

export interface Context {
  readonly run: { readonly idempotencyKey: string }
}

/**
 * A fake bank that acts only once per idempotency key. It records any misuse of a key, such as one key for two
 * different payments.
 */
export class Bank {
  private readonly payments = new Map<string, string>()
  private readonly refunded = new Map<string, string>()
  readonly faults: Array<string> = []
  isDown = true

  pay(payment: string, { run: { idempotencyKey: key } }: Context) {
    return Effect.sync(() => {
      if (this.refunded.has(key)) this.faults.push(`'${payment}' has a key that was undone`)
      if ((this.payments.get(key) ?? payment) !== payment) this.faults.push(`'${payment}' has the key of another piece`)
      this.payments.set(key, payment)
    })
  }

  readonly refund = ({
    run: { idempotencyKey: key, workKey }
  }: Context & { readonly run: { readonly workKey: string } }) =>
    Effect.sync(() => {
      if (!this.payments.has(workKey)) this.faults.push(`the key '${workKey}' is unknown`)
      if ((this.refunded.get(workKey) ?? key) !== key) this.faults.push(`the key '${workKey}' is refunded twice`)
      this.refunded.set(workKey, key)
    })

  /** Asserts that no key was misused, and that exactly the given payments were made and not refunded. */
  check(...expectedPayments: ReadonlyArray<string>): void {
    const unrefunded = [...this.payments].flatMap(([key, payment]) => (this.refunded.has(key) ? [] : payment))
    assert.deepStrictEqual([this.faults, unrefunded.sort()], [[], [...expectedPayments].sort()])
  }
}
