/**
 * The dashboard's optional browser script. When the server reports a change, it reloads the view and replaces the
 * sections that differ. It is a string so that bundlers have no file to locate.
 */

export const script = `const state = document.getElementById("state")

/** Last version from the server of each part that can change. */
const parts = new Map()
for (const part of document.querySelectorAll("[data-live]")) parts.set(part.id, part.cloneNode(true))

/** A part is not replaced while the user types in it, or has a question open. */
const isBusy = (part) =>
  (part.contains(document.activeElement) && document.activeElement.matches("input, select, textarea")) ||
  part.querySelector(":popover-open") !== null

/** The browser parses the page itself, so no text becomes markup here. */
const load = () =>
  new Promise((resolve, reject) => {
    const request = new XMLHttpRequest()
    request.open("GET", location.href)
    request.responseType = "document"
    request.onload = () => (request.status === 200 ? resolve(request.response) : reject(request.status))
    request.onerror = reject
    request.send()
  })

const replace = (part, next) => {
  const open = new Set([...part.querySelectorAll("details[open]")].map(({ id }) => id))
  const focused = part.contains(document.activeElement) ? document.activeElement.id : ""
  const { scrollLeft, scrollTop } = part
  const isNew = document.importNode(next, true)
  for (const details of isNew.querySelectorAll("details")) if (open.has(details.id)) details.open = true
  part.replaceWith(isNew)
  isNew.scrollTo(scrollLeft, scrollTop)
  if (focused !== "") document.getElementById(focused)?.focus({ preventScroll: true })
}

let { version } = document.body.dataset
let latest = document
const update = async () => {
  latest = await load()
  version = latest.body.dataset.version
  document.title = latest.title
}

/** Each load gives the forms new ids, which is no change. */
const withoutIds = (part) => {
  const copy = part.cloneNode(true)
  for (const field of copy.querySelectorAll("[name=once]")) field.remove()
  return copy
}

const show = () => {
  for (const [id, last] of parts) {
    const part = document.getElementById(id)
    const next = latest.getElementById(id)
    if (latest === document || part === null || next === null || isBusy(part)) continue
    if (withoutIds(next).isEqualNode(withoutIds(last))) continue
    parts.set(id, next)
    replace(part, next)
  }
}

/** A screen reader does not get the same message twice. */
const say = (text) => { if (state.textContent !== text) state.textContent = text }

let events
let lost
let again
let isLoading = false
const listen = () => {
  events = new EventSource(location.href)
  events.onopen = () => {
    clearTimeout(lost)
    lost = undefined
    say("Live")
  }
  // The server ends each connection after some time, and takes the next one at once.
  events.onerror = () => {
    lost ??= setTimeout(say, 3000, "Reconnecting")
    // An EventSource gives up at an answer such as 502, which a proxy sends while the server restarts.
    if (events.readyState === EventSource.CLOSED) again = setTimeout(listen, 2000)
  }
  events.onmessage = async ({ data }) => {
    if (data !== version && !isLoading) {
      isLoading = true
      await update().catch(() => say("Not up to date"))
      isLoading = false
    }
    show()
  }
}
const stop = () => {
  clearTimeout(again)
  events?.close()
}

// A hidden page sends no requests.
if (version !== undefined) {
  document.addEventListener("visibilitychange", () => (document.hidden ? stop() : listen()))
  if (!document.hidden) listen()
}
`
