/** A registry of this process's listeners for changes to runs, indexed by run id or journal key. */
export class Listeners<K, A> {
  private readonly listenersByRun = new Map<K, Set<A>>()

  /** Adds a listener. Returns a function that removes it. */
  add(run: K, listener: A): () => void {
    const listeners = this.listenersByRun.get(run) ?? new Set()
    this.listenersByRun.set(run, listeners.add(listener))
    return () => {
      listeners.delete(listener)
      if (listeners.size === 0) this.listenersByRun.delete(run)
    }
  }

  forRun(run: K): Iterable<A> | undefined {
    return this.listenersByRun.get(run)
  }

  /** The ids or keys of the runs that have at least one listener. */
  get runs(): ReadonlyArray<K> {
    return [...this.listenersByRun.keys()]
  }
}
