/** A fake service that chooses the ids of its rows, and acts once for each idempotency key. */
export class Ledger {
  private readonly ids = new Map<string, string>()
  private readonly rows = new Map<string, string>()

  insert(value: string, key: string): string {
    if (!this.ids.has(key)) {
      const id = `row-${this.ids.size}`
      this.ids.set(key, id)
      this.rows.set(id, value)
    }
    return this.ids.get(key)!
  }

  remove(id: string): void {
    this.rows.delete(id)
  }

  removeByKey(key: string): void {
    const id = this.ids.get(key)
    if (id !== undefined) this.remove(id)
  }

  get values(): ReadonlyArray<string> {
    return [...this.rows.values()].sort()
  }

  reset(): void {
    this.ids.clear()
    this.rows.clear()
  }
}
