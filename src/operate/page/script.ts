/**
 * The dashboard's optional browser script. When the server reports a change, it reloads the view and replaces the
 * sections that differ. It is a string so that bundlers have no file to locate.
 */

export const script = `const statusLine = document.getElementById("state")

/** The server's latest copy of each live section, by element id. */
const sections = new Map()
for (const section of document.querySelectorAll("[data-live]")) sections.set(section.id, section.cloneNode(true))

/** Replacing a section would move the caret of the field that the user is typing in, close a dialog, or swallow a click. */
const isBusy = (section) =>
  (section.contains(document.activeElement) && document.activeElement.matches("input, select, textarea")) ||
  section.querySelector("dialog[open], :active") !== null

const editedFields = new WeakSet()
// A checkbox is left out, because its agreement must not carry over to a question that may have changed.
document.addEventListener("input", ({ target }) => target.type !== "checkbox" && editedFields.add(target))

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

const findIn = (section, id) => [...section.querySelectorAll("[id]")].find((element) => element.id === id)

/** Moves what the user has typed to the new fields. If a form is gone, its old copy stays, so that the text does too. */
const keepEdits = (section, replacement) => {
  for (const field of section.querySelectorAll("input, select, textarea")) {
    if (!editedFields.has(field) || field.value === "") continue
    const fold = field.closest("details")
    if (findIn(replacement, field.id) === undefined && fold !== null) replacement.append(fold)
    const successor = findIn(replacement, field.id)
    if (successor === undefined) continue
    successor.value = field.value
    editedFields.add(successor)
    if (!fold?.open) continue
    for (let outer = successor.closest("details"); outer; outer = outer.parentElement.closest("details")) outer.open = true
  }
}

/** Opens or closes what the user has opened or closed since the server's last copy. */
const keepFolds = (section, last, replacement) => {
  for (const { id, open } of section.querySelectorAll("details[id]")) {
    const successor = findIn(replacement, id)
    if (successor !== undefined && open !== findIn(last, id)?.open) successor.open = open
  }
}

/** Most links and buttons have no id, so they are recognized by what they lead to, and by the row or fold they are in. */
const describeControl = (element) =>
  JSON.stringify([
    element.tagName,
    ...["id", "href", "commandfor", "value"].map((name) => element.getAttribute(name)),
    element.closest("details")?.id,
    element.closest(".runs tr")?.querySelector(".id")?.getAttribute("href")
  ])

const findControls = (section, description) =>
  [section, ...section.querySelectorAll("a, button, summary, [tabindex]")].filter(
    (element) => describeControl(element) === description
  )

const replaceSection = (section, last, next) => {
  const focused = section.contains(document.activeElement) ? describeControl(document.activeElement) : undefined
  const position = findControls(section, focused).indexOf(document.activeElement)
  const { scrollLeft, scrollTop } = section
  const replacement = document.importNode(next, true)
  keepFolds(section, last, replacement)
  keepEdits(section, replacement)
  section.replaceWith(replacement)
  replacement.scrollTo(scrollLeft, scrollTop)
  if (focused === undefined) return
  findControls(replacement, focused)[position]?.focus({ preventScroll: true })
  if (replacement.contains(document.activeElement)) return
  // The control is gone. The next Tab should continue from here, instead of from the top of the page.
  replacement.tabIndex = -1
  replacement.focus({ preventScroll: true })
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
    replaceSection(section, last, next)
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

// Safari before 26.2 ignores a button's commandfor. Elsewhere, the browser finds its work already done.
document.addEventListener("click", ({ target }) => {
  const button = target.closest("[commandfor]")
  const dialog = document.getElementById(button?.getAttribute("commandfor"))
  if (button?.getAttribute("command") === "close") dialog.close()
  else dialog?.showModal()
})

// If this page is the response to a form, Back would ask to send that form again. So before the user leaves, turn its entry
// in the history into an ordinary one. Doing so earlier would make a reload lose the form's result.
const forgetSubmission = () => history.replaceState(null, "", location.href)
document.addEventListener("click", ({ target }) => target.closest("a[href]") !== null && forgetSubmission())
document.addEventListener("submit", forgetSubmission)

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
