/** A registry of this process's listeners for changes to runs, indexed by run id or journal key. */
export class Listeners<K, A> {
  private readonly listenersByRun = new Map<K, Set<A>>()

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

  get runs(): ReadonlyArray<K> {
    return [...this.listenersByRun.keys()]
  }
}
