/** Listeners of this process for changes of runs, by the ids or keys of the runs. */
export class Listeners<K, A> {
  private readonly all = new Map<K, Set<A>>()

  /** Adds a listener. Returns a function that removes it. */
  add(run: K, listener: A): () => void {
    const listeners = this.all.get(run) ?? new Set()
    this.all.set(run, listeners.add(listener))
    return () => {
      listeners.delete(listener)
      if (listeners.size === 0) this.all.delete(run)
    }
  }

  of(run: K): Iterable<A> | undefined {
    return this.all.get(run)
  }

  /** Ids or keys of the runs with listeners. */
  get runs(): ReadonlyArray<K> {
    return [...this.all.keys()]
  }
}
