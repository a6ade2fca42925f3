/**
 * The dashboard's optional browser script. When the server reports a change, it reloads the view and replaces the
 * sections that differ. It is a string so that bundlers have no file to locate.
 */

export const script = `const statusLine = document.getElementById("state")

/** The server's latest copy of each live section, by element id. */
const sections = new Map()
for (const section of document.querySelectorAll("[data-live]")) sections.set(section.id, section.cloneNode(true))

/** Replacing a section would discard what the user is typing in it, or close its open dialog. */
const isBusy = (section) =>
  (section.contains(document.activeElement) && document.activeElement.matches("input, select, textarea")) ||
  section.querySelector(":popover-open") !== null

/** Uses XMLHttpRequest because it returns a parsed document, so this script never turns a string into HTML. */
const loadPage = () =>
  new Promise((resolve, reject) => {
    const request = new XMLHttpRequest()
    request.open("GET", location.href)
    request.responseType = "document"
    request.onload = () => (request.status === 200 ? resolve(request.response) : reject(request.status))
    request.onerror = reject
    request.send()
  })

const replaceSection = (section, next) => {
  const open = new Set([...section.querySelectorAll("details[open]")].map(({ id }) => id))
  const focused = section.contains(document.activeElement) ? document.activeElement.id : ""
  const { scrollLeft, scrollTop } = section
  const replacement = document.importNode(next, true)
  for (const details of replacement.querySelectorAll("details")) if (open.has(details.id)) details.open = true
  section.replaceWith(replacement)
  replacement.scrollTo(scrollLeft, scrollTop)
  if (focused !== "") document.getElementById(focused)?.focus({ preventScroll: true })
}

let { version } = document.body.dataset
let latest = document
const update = async () => {
  latest = await loadPage()
  version = latest.body.dataset.version
  document.title = latest.title
}

/** The server generates new form ids for every response, so comparisons must ignore them. */
const withoutFormIds = (section) => {
  const copy = section.cloneNode(true)
  for (const field of copy.querySelectorAll("[name=once]")) field.remove()
  return copy
}

const applyChanges = () => {
  for (const [id, last] of sections) {
    const section = document.getElementById(id)
    const next = latest.getElementById(id)
    if (latest === document || section === null || next === null || isBusy(section)) continue
    if (withoutFormIds(next).isEqualNode(withoutFormIds(last))) continue
    sections.set(id, next)
    replaceSection(section, next)
  }
}

/** Skips an unchanged message, because a screen reader would announce it again. */
const showStatus = (text) => {
  if (statusLine.textContent !== text) statusLine.textContent = text
}

let events
let warningTimer
let reconnectTimer
let isLoading = false
const connect = () => {
  events = new EventSource(location.href)
  events.onopen = () => {
    clearTimeout(warningTimer)
    warningTimer = undefined
    showStatus("Live")
  }
  // The server closes each connection periodically, so only report an error if reconnecting takes a while.
  events.onerror = () => {
    warningTimer ??= setTimeout(showStatus, 3000, "Reconnecting")
    // EventSource stops reconnecting after an HTTP error, such as a proxy's 502 during a server restart.
    if (events.readyState === EventSource.CLOSED) reconnectTimer = setTimeout(connect, 2000)
  }
  events.onmessage = async ({ data }) => {
    if (data !== version && !isLoading) {
      isLoading = true
      await update().catch(() => showStatus("Not up to date"))
      isLoading = false
    }
    applyChanges()
  }
}
const disconnect = () => {
  clearTimeout(reconnectTimer)
  events?.close()
}

// A bulk action can take a while. Until its response replaces this page, count the runs that it has yet to reach.
const progress = document.getElementById("progress")
const showProgress = (page) => {
  progress.textContent = page.getElementById("progress").dataset.text
  setTimeout(() => loadPage().then(showProgress, () => showStatus("Not up to date")), 2000)
}
if (progress !== null) document.addEventListener("submit", () => showProgress(document), { once: true })

// Disconnect while the tab is hidden, so that it causes no load on the server.
if (version !== undefined) {
  document.addEventListener("visibilitychange", () => (document.hidden ? disconnect() : connect()))
  if (!document.hidden) connect()
}
`
