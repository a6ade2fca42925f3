/** The panel that shows a run: its status, signal buttons, diagram, timeline and output. */
import { byId, element } from "./dom.ts"
import type { FromRunner } from "./protocol.ts"
import type { Runner } from "./workers.ts"

const showEnd = (text: string): void => {
  byId("run-status").textContent = text
  for (const button of [byId("stop"), ...byId("signals").children]) button.toggleAttribute("disabled", true)
}

const show = (message: FromRunner, runner: Runner): void => {
  switch (message._tag) {
    case "Output":
      byId("output").append(`${message.line}\n`)
      break
    case "Buttons":
      byId("signals").replaceChildren(
        ...message.labels.map((label) => element("button", { onclick: () => runner.press(label) }, label))
      )
      break
    // Sluice escapes the names in its SVG, and the Content Security Policy blocks inline scripts.
    case "Diagram":
      byId("diagram").innerHTML = message.svg
      break
    case "Timeline":
      byId("timeline").innerHTML = message.svg
      break
    case "Status":
      // Screen readers announce every change of a status, even to the same text.
      if (byId("run-status").textContent !== message.text) byId("run-status").textContent = message.text
      break
    case "Ended":
      showEnd(message.text)
  }
}

export const clearRun = (runner: Runner): void => {
  runner.stop()
  for (const id of ["signals", "diagram", "timeline", "output"]) byId(id).replaceChildren()
  showEnd("Not started")
}

export const startRun = (runner: Runner, code: string): void => {
  clearRun(runner)
  byId("run-status").textContent = "Starting…"
  byId("stop").toggleAttribute("disabled", false)
  byId("stop").onclick = () => {
    runner.stop()
    showEnd("Stopped")
  }
  runner.run(code, byId("timeline").clientWidth, (message) => show(message, runner))
}
