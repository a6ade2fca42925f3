/** The page of a browser, as a journal needs it. Other runtimes have none. */

const hasPage = (): boolean => typeof document === "object" && typeof addEventListener === "function"

/** Returns which storage of the page an object is; `undefined` for any other object. */
export const kindOf = (storage: object): "local" | "session" | undefined => {
  if (!hasPage() || typeof Storage !== "function" || !(storage instanceof Storage)) return undefined
  return storage === localStorage ? "local" : storage === sessionStorage ? "session" : undefined
}

/** Returns the Web Locks of the page. Browsers have them only in secure contexts. */
export const webLocks = (): LockManager | undefined => globalThis.navigator?.locks

/** Requests a lock, and calls `granted` when the page has it. The returned function releases the lock, or withdraws the request. */
export const holdLock = (locks: LockManager, name: string, granted: () => void): (() => void) => {
  const controller = new AbortController()
  const { signal } = controller
  const hold = () =>
    new Promise<unknown>((release) => {
      if (signal.aborted) return release(undefined)
      signal.addEventListener("abort", release)
      granted()
    })
  // A request that is withdrawn, and a lock that another page takes away, are rejected.
  locks.request(name, { signal }, hold).catch(() => {})
  return () => controller.abort()
}

export interface PageListener {
  /** Another page has changed a storage. */
  readonly changed?: () => void
  /** The page is about to be closed, frozen, or put into the back/forward cache. */
  readonly left: () => void
  /** The page continues after `left`. */
  readonly returned: () => void
}

/** Listens to the page, if there is one, until the returned function is called. */
export const listenToPage = ({ changed = () => {}, left, returned }: PageListener): (() => void) => {
  if (!hasPage()) return () => {}
  let isAway = false
  const moved = (away: boolean, notify: () => void) => () => {
    if (isAway === away) return
    isAway = away
    notify()
  }
  const events: ReadonlyArray<readonly [EventTarget, string, () => void]> = [
    [window, "storage", changed],
    [window, "pagehide", moved(true, left)],
    [document, "freeze", moved(true, left)],
    [window, "pageshow", moved(false, returned)],
    [document, "resume", moved(false, returned)]
  ]
  for (const [target, name, listener] of events) target.addEventListener(name, listener)
  return () => {
    for (const [target, name, listener] of events) target.removeEventListener(name, listener)
  }
}

/** Returns a random text. `crypto.randomUUID` is missing in insecure contexts. */
export const randomId = (): string => crypto.getRandomValues(new Uint32Array(2)).join("-")
