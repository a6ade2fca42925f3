/** The chat in the browser. It shows the stored lines, and then follows the stream of the run. */
location.hash ||= crypto.randomUUID()
const chat = `/chats/${location.hash.slice(1)}`
const [lines, draft, status, form] = ["#lines", "#draft", "#status", "form"].map((one) => document.querySelector(one))

const draw = ({ role, content }) =>
  Object.assign(document.createElement("p"), { className: role, textContent: content })

/** Repeats a request for a minute while the server is away. */
const ask = async (path, options) => {
  for (let attempt = 0; attempt < 60; attempt++) {
    const response = await fetch(chat + path, options).catch(() => undefined)
    if (response !== undefined && response.status < 500) return response
    await new Promise((resolve) => setTimeout(resolve, 1000))
  }
  return Response.error()
}

let source

const connect = async () => {
  const response = await ask("")
  if (response.status >= 400) return status.replaceChildren()
  const run = await response.json().catch(() => undefined)
  if (run === undefined) return void setTimeout(connect, 1000)
  source?.close()
  lines.replaceChildren(...run.store.lines.map(draw))
  draft.replaceChildren()
  form.stop.disabled = true
  if (["done", "undone", "failed", "cancelled"].includes(run.status)) return status.replaceChildren()

  // The events of one call of a handler are a group. They count only when it is `Kept`.
  let pending = []
  // After a crash, the browser reconnects by itself, and continues behind the last entry.
  source = new EventSource(`${chat}/stream?from=${run.seq}`)
  source.onopen = () => status.replaceChildren()
  source.onerror = () => {
    status.replaceChildren("Reconnecting…")
    // The browser gives up at the end of the run, and at the 502 of a proxy whose server restarts.
    if (source.readyState === EventSource.CLOSED) setTimeout(connect, 1000)
  }
  source.onmessage = ({ data }) => {
    const entry = JSON.parse(data)
    if (entry._tag === "Kept")
      for (const { event, group, payload } of pending)
        if (group === entry.group && event === "Line") lines.append(draw(payload))
    pending = entry._tag === "Emitted" ? [...pending, entry] : pending.filter(({ group }) => group !== entry.group)
    draft.textContent = pending.map(({ event, payload }) => (event === "Token" ? payload : "")).join("")
    form.stop.disabled = draft.textContent === ""
    form.scrollIntoView({ block: "nearest" })
  }
}

form.onsubmit = async (event) => {
  event.preventDefault()
  const text = form.text.value
  form.reset()
  // With its id, a message counts once, however often it is sent.
  const body = JSON.stringify({ id: crypto.randomUUID(), text })
  const { ok } = await ask("/messages", { method: "POST", headers: { "content-type": "application/json" }, body })
  if (!ok) status.textContent = `Not sent: ${text}`
  else if (source === undefined || source.readyState === EventSource.CLOSED) await connect()
}

form.stop.onclick = () => ask("/signals/Stop", { method: "POST" })

await connect()
