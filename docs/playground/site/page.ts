/** The page's entry point. After each edit, it checks the program, and runs it if it compiles. */
import { type Diagnostic, linter } from "@codemirror/lint"
import { EditorState, type Text } from "@codemirror/state"
import { EditorView } from "@codemirror/view"
import { byId, element } from "./dom.ts"
import { editorExtensions } from "./editor.ts"
import type { BuildInfo, Example, Problem } from "./protocol.ts"
import { clearRun, startRun } from "./results.ts"
import { type AskCompiler, loadWorkers } from "./workers.ts"

/** The build replaces this name with its value. */
declare const buildInfo: BuildInfo

const { downloadBytes, examples } = buildInfo
const progress = byId("progress")

const showStatus = (kind: "busy" | "ok" | "error", text: string): void => {
  document.body.dataset.status = kind
  byId("compiler-status").textContent = text
}

const showFailure = (error: unknown): void => {
  progress.hidden = true
  showStatus("error", `The compiler is unavailable. Reload the page to try again. (${error})`)
}

let loadedBytes = 0
const workers = loadWorkers((count) => {
  loadedBytes += count
  const percent = Math.floor((100 * loadedBytes) / downloadBytes)
  progress.setAttribute("value", String(percent))
})
workers.then(() => {
  // The first check reads all declarations, and cannot report how far it has come.
  progress.removeAttribute("value")
  showStatus("busy", "Starting the compiler…")
}, showFailure)

const askCompiler: AskCompiler = async (method, source, position) =>
  (await workers).askCompiler(method, source, position)

/** The version of the program that was run last. */
let lastRun: Text | undefined

const run = async (): Promise<void> => {
  const { doc } = editor.state
  lastRun = doc
  const code = await askCompiler("emit", doc.toString())
  if (lastRun === doc) startRun((await workers).runner, code)
}

const showProblems = (problems: ReadonlyArray<Problem>): void => {
  const items = problems.map(({ from, message }) => {
    const onclick = (): void => {
      editor.dispatch({ selection: { anchor: Math.min(from, editor.state.doc.length) }, scrollIntoView: true })
      editor.focus()
    }
    const line = element("button", { onclick }, `Line ${editor.state.doc.lineAt(from).number}`)
    return element("li", {}, line, element("span", {}, message))
  })
  byId("problems").replaceChildren(...items)
  byId("run").toggleAttribute("disabled", problems.length > 0)
  byId("outdated").hidden = problems.length === 0 || lastRun === undefined
}

const check = async ({ state: { doc } }: EditorView): Promise<ReadonlyArray<Diagnostic>> => {
  const problems = await askCompiler("check", doc.toString()).catch(showFailure)
  // If the program has changed meanwhile, another check follows.
  if (problems === undefined || doc !== editor.state.doc) return []
  progress.hidden = true
  showProblems(problems)
  if (problems.length > 0) showStatus("error", problems.length === 1 ? "1 error" : `${problems.length} errors`)
  else showStatus("ok", "No errors")
  if (problems.length === 0 && doc !== lastRun) run().catch(showFailure)
  return problems.map((problem) => ({ ...problem, severity: "error" }))
}

const showChecking = (): void => {
  if (progress.hidden) showStatus("busy", "Checking…")
}

const extensions = [
  editorExtensions(askCompiler),
  linter(check, { delay: 200 }),
  EditorView.updateListener.of(({ docChanged }) => docChanged && showChecking())
]
const editor = new EditorView({ parent: byId("editor") })

/** The editor's state for each example that was opened, so that switching between them loses no edits. */
const drafts = new Map<Example, EditorState>()
let currentExample: Example | undefined

const open = (example: Example, draft?: EditorState): void => {
  if (currentExample !== undefined) drafts.set(currentExample, editor.state)
  currentExample = example
  for (const [candidate, tab] of tabs) tab.ariaPressed = String(candidate === example)
  editor.setState(draft ?? EditorState.create({ doc: example.source, extensions }))
  showProblems([])
  showChecking()
  lastRun = undefined
  workers.then(({ runner }) => clearRun(runner), showFailure)
  // An unchanged example is known to compile, so it need not wait for the check. The first check takes seconds.
  if (draft === undefined) run().catch(showFailure)
}

const tabs = new Map(
  examples.map((example) => {
    const onclick = (): void => {
      if (example !== currentExample) open(example, drafts.get(example))
    }
    return [example, element("button", { onclick }, example.title)]
  })
)

byId("examples").append(...tabs.values())
byId("run").onclick = () => run().catch(showFailure)
byId("reset").onclick = () => open(currentExample!)
open(examples[0]!)
