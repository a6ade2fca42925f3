/**
 * Wraps the browser APIs that the `localStorage` and `sessionStorage` journal uses, so that the journal also works in
 * runtimes without those APIs.
 */

const hasPage = (): boolean => typeof document === "object" && typeof addEventListener === "function"

export const storageKind = (storage: object): "local" | "session" | undefined => {
  if (!hasPage() || typeof Storage !== "function" || !(storage instanceof Storage)) return undefined
  return storage === localStorage ? "local" : storage === sessionStorage ? "session" : undefined
}

/** Returns the Web Locks API, which browsers provide only in secure contexts such as HTTPS. */
export const webLocks = (): LockManager | undefined => globalThis.navigator?.locks

/**
 * Requests a Web Lock, and calls `onGranted` once it is held. The returned function releases the lock, or cancels the
 * pending request.
 */
export const holdLock = (locks: LockManager, name: string, onGranted: () => void): (() => void) => {
  const controller = new AbortController()
  const { signal } = controller
  const hold = () =>
    new Promise<unknown>((release) => {
      if (signal.aborted) return release(undefined)
      signal.addEventListener("abort", release)
      onGranted()
    })
  // The Promise rejects if the request is cancelled or another tab steals the lock. Both are expected.
  locks.request(name, { signal }, hold).catch(() => {})
  return () => controller.abort()
}

export interface PageListener {
  /** Called when another tab has changed the browser storage. */
  readonly onStorageChange?: () => void
  /** Called just before the page is closed, frozen, or put into the back/forward cache. */
  readonly onSuspend: () => void
  /** Called when the page is unfrozen or restored from the back/forward cache. */
  readonly onResume: () => void
}

/**
 * Subscribes to the page's storage and lifecycle events, and returns a function that unsubscribes. Does nothing outside
 * a browser.
 */
export const listenToPage = ({ onStorageChange = () => {}, onSuspend, onResume }: PageListener): (() => void) => {
  if (!hasPage()) return () => {}
  let isSuspended = false
  const transitionTo = (suspended: boolean, notify: () => void) => () => {
    if (isSuspended === suspended) return
    isSuspended = suspended
    notify()
  }
  const events: ReadonlyArray<readonly [EventTarget, string, () => void]> = [
    [window, "storage", onStorageChange],
    [window, "pagehide", transitionTo(true, onSuspend)],
    [document, "freeze", transitionTo(true, onSuspend)],
    [window, "pageshow", transitionTo(false, onResume)],
    [document, "resume", transitionTo(false, onResume)]
  ]
  for (const [target, name, listener] of events) target.addEventListener(name, listener)
  return () => {
    for (const [target, name, listener] of events) target.removeEventListener(name, listener)
  }
}

/** Avoids `crypto.randomUUID`, which browsers provide only in secure contexts. */
export const randomId = (): string => crypto.getRandomValues(new Uint32Array(2)).join("-")
