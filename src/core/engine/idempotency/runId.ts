/** Ids for runs whose caller has passed no id. */

/** Cached beginning of the ids of one millisecond. To format it takes longer than the rest of an id. */
let beginning = { time: Number.NaN, text: "" }

/**
 * Makes an id: a UUID of version 7, which begins with the time. Runs that start one after another are therefore neighbours in an index, and
 * a database writes one page for many of them.
 */
export const makeRunId = (): string => {
  const now = Date.now()
  if (now !== beginning.time) {
    const time = now.toString(16).padStart(12, "0")
    beginning = { time: now, text: `${time.slice(0, 8)}-${time.slice(8)}-7` }
  }
  return beginning.text + randomUuid().slice(15)
}

/**
 * Makes a random UUID. It never fails, because the report of a failed run needs an id, too. A page that is not served over https has no
 * `crypto.randomUUID`, and some hosts have no `crypto` at all.
 */
export const randomUuid = (): string => {
  try {
    return globalThis.crypto.randomUUID()
  } catch {
    const bytes = randomBytes(36)
    return "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx".replace(/[xy]/g, (digit, at: number) =>
      (digit === "x" ? bytes[at]! & 15 : 8 + (bytes[at]! & 3)).toString(16)
    )
  }
}

const randomBytes = (length: number): Uint8Array => {
  const bytes = new Uint8Array(length)
  try {
    return globalThis.crypto.getRandomValues(bytes)
  } catch {
    return bytes.map(() => Math.floor(Math.random() * 256))
  }
}
