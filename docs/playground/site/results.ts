/** The panel that shows a run: its status, signal buttons, diagram, timeline and output. */
import { byId, element } from "./dom.ts"
import { type FromRunner, showsOpenWork } from "./protocol.ts"
import type { Runner } from "./workers.ts"

const showEnd = (text: string): void => {
  byId("run-status").textContent = text
  for (const button of [byId("stop"), ...byId("signals").children]) button.toggleAttribute("disabled", true)
}

let picturesIfStopped: { Diagram?: string | undefined; Timeline?: string | undefined } = {}

/** Sluice escapes the names in its SVG, and the Content Security Policy blocks inline scripts. */
const showPicture = (id: "diagram" | "timeline", svg: string): void => {
  byId(id).innerHTML = svg
}

const explainMissingTimeline = (text: string): void => byId("timeline").replaceChildren(element("p", {}, text))

const showStopped = (text: string): void => {
  const { Diagram, Timeline } = picturesIfStopped
  showPicture("diagram", Diagram ?? "")
  if (Timeline === undefined) explainMissingTimeline("The program was stopped before its timeline was complete.")
  else showPicture("timeline", Timeline)
  showEnd(text)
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
    case "Diagram":
    case "Timeline":
      showPicture(message._tag === "Diagram" ? "diagram" : "timeline", message.svg)
      picturesIfStopped[message._tag] = message.svgIfStopped
      break
    case "Status":
      // Screen readers announce every change of a status, even to the same text.
      if (byId("run-status").textContent !== message.text) byId("run-status").textContent = message.text
      break
    case "Ended":
      if (!byId("timeline").hasChildNodes()) explainMissingTimeline("The program has not started a run.")
      if (showsOpenWork(byId("timeline").innerHTML)) {
        // The program has thrown an error during a run, or has closed a parked run's journal. A Node process would end too.
        runner.stop()
        showStopped(message.text)
      } else showEnd(message.text)
      break
    case "Unresponsive":
      showStopped(message.text)
      // The last timeline would blame the state before the one that hangs.
      explainMissingTimeline(
        "There is no timeline, because the program stopped responding before it had reported its last steps."
      )
  }
}

export const clearRun = (runner: Runner): void => {
  runner.stop()
  for (const id of ["signals", "diagram", "timeline", "output"]) byId(id).replaceChildren()
  picturesIfStopped = {}
  showEnd("Not started")
}

export const startRun = (runner: Runner, code: string): void => {
  clearRun(runner)
  byId("run-status").textContent = "Starting…"
  byId("stop").toggleAttribute("disabled", false)
  byId("stop").onclick = () => {
    runner.stop()
    showStopped("Stopped")
  }
  runner.run(code, byId("timeline").clientWidth, (message) => show(message, runner))
}
