/** The page's entry point. After each edit, it checks the program, and runs it if it compiles and is trusted. */
import { isolateHistory } from "@codemirror/commands"
import { type Diagnostic, linter } from "@codemirror/lint"
import { EditorState, type Text } from "@codemirror/state"
import { EditorView } from "@codemirror/view"
import { followManualColorScheme } from "./colorScheme.ts"
import { byId, element } from "./dom.ts"
import { keepVersion, loadDraft, loadVersions, saveDraft } from "./drafts.ts"
import { editorExtensions } from "./editor.ts"
import type { BuildInfo, Example, Problem } from "./protocol.ts"
import { clearRun, startRun } from "./results.ts"
import { fragmentOf, sourceIn } from "./sharing.ts"
import { type AskCompiler, loadWorkers } from "./workers.ts"

/** The build replaces this name with its value. */
declare const buildInfo: BuildInfo

const { downloadBytes, examples, guidePrograms, manualUrl } = buildInfo
const progress = byId("progress")

const showStatus = (kind: "busy" | "ok" | "error", text: string): void => {
  document.body.dataset.status = kind
  byId("compiler-status").textContent = text
}

const showNotice = (...content: ReadonlyArray<Node | string>): void => byId("notice").replaceChildren(...content)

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

let currentExample: Example | undefined

/** The programs that may run without being asked to. A shared program joins them when the reader presses Run. */
const trusted = new Set([...examples, ...guidePrograms].map(({ fragment }) => fragment))

/** The version of the program that was run last. */
let lastRun: Text | undefined

const run = async (): Promise<void> => {
  if (!trusted.has(currentExample!.fragment)) return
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

const versionsMenu = element("select", { ariaLabel: "Other versions of this program", hidden: true })

const showVersions = (): void => {
  const others = loadVersions(currentExample!).filter((source) => source !== editor.state.doc.toString())
  const options = others.map((source, index) =>
    element("option", { value: source }, `Version ${others.length - index} (${source.length} characters)`)
  )
  versionsMenu.replaceChildren(element("option", { disabled: true, selected: true }, "Other versions"), ...options)
  versionsMenu.hidden = others.length === 0
}

const onEdit = (source: string): void => {
  showChecking()
  // After Share, the address has the program as it was then. A reload must open the edits instead.
  if (location.hash !== currentExample!.fragment) history.replaceState(null, "", currentExample!.fragment)
  if (saveDraft(currentExample!, source)) showNotice()
  else showNotice("This browser cannot save your edits. To keep them, press Share.")
  showVersions()
}

const extensions = [
  editorExtensions(askCompiler),
  linter(check, { delay: 200 }),
  EditorView.updateListener.of(({ docChanged, state }) => docChanged && onEdit(state.doc.toString()))
]
const editor = new EditorView({ parent: byId("editor") })

/** The editor's state for each program that was opened, by fragment, so that switching keeps the undo history. */
const editorStates = new Map<string, EditorState>()

/** A program from the guide or from a link gets a tab beside the examples. */
const tabs = new Map<string, HTMLElement>()

const addTab = (example: Example): void => {
  const onclick = (): void => {
    if (example.fragment !== currentExample?.fragment) open(example)
  }
  tabs.set(example.fragment, byId("examples").appendChild(element("button", { onclick }, example.title)))
}

const showHeader = (example: Example): void => {
  if (!tabs.has(example.fragment)) addTab(example)
  for (const [fragment, tab] of tabs) tab.ariaPressed = String(fragment === example.fragment)
  if (manualUrl === undefined) return
  const link = byId("manual")
  link.hidden = false
  link.textContent = example.page === undefined ? "Manual" : "Back to the guide"
  link.setAttribute("href", example.page === undefined ? manualUrl : `${manualUrl}${example.page}.html`)
}

/** Clears what the page says about the previous program. */
const restart = (): void => {
  showProblems([])
  showChecking()
  lastRun = undefined
  workers.then(({ runner }) => clearRun(runner), showFailure)
  // An unchanged example is known to compile, so it need not wait for the check. The first check takes seconds.
  if (editor.state.doc.toString() === currentExample!.source) run().catch(showFailure)
}

/** Replaces the program as one edit, which Ctrl+Z takes back. The replaced program also stays among the versions. */
const replaceProgram = (source: string): void => {
  keepVersion(currentExample!)
  const changes = { from: 0, to: editor.state.doc.length, insert: source }
  editor.dispatch({ changes, selection: { anchor: 0 }, annotations: isolateHistory.of("full") })
  editor.focus()
  restart()
}

const open = (example: Example): void => {
  if (currentExample !== undefined) editorStates.set(currentExample.fragment, editor.state)
  currentExample = example
  history.replaceState(null, "", example.fragment)
  showHeader(example)
  byId("untrusted").hidden = trusted.has(example.fragment)
  editor.setState(
    editorStates.get(example.fragment) ?? EditorState.create({ doc: loadDraft(example) ?? example.source, extensions })
  )
  restart()
  showVersions()
  if (editor.state.doc.toString() === example.source) showNotice()
  else showNotice("This program has your edits. Reset brings back the original.")
}

const openFromUrl = (): void => {
  const fragment = location.hash
  const source = sourceIn(fragment)
  const example =
    source === undefined
      ? [...examples, ...guidePrograms].find((candidate) => candidate.fragment === fragment)
      : { fragment, source, title: "Shared" }
  open(example ?? examples[0]!)
  if (example === undefined && fragment !== "")
    showNotice("The link is incomplete or out of date, so this is the first example instead.")
}

const share = async (): Promise<void> => {
  const { href } = new URL(fragmentOf(editor.state.doc.toString()), location.href)
  history.replaceState(null, "", href)
  const link = element("a", { href }, "link to this program")
  try {
    await navigator.clipboard.writeText(href)
    showNotice("Copied a ", link, ".")
  } catch {
    showNotice("Copy this ", link, ".")
  }
}

byId("run").onclick = () => {
  trusted.add(currentExample!.fragment)
  byId("untrusted").hidden = true
  run().catch(showFailure)
}
byId("reset").onclick = () => replaceProgram(currentExample!.source)
versionsMenu.onchange = () => replaceProgram(versionsMenu.value)
byId("share").before(versionsMenu)
byId("share").onclick = share
addEventListener("hashchange", openFromUrl)
addEventListener("storage", showVersions)
followManualColorScheme()
for (const example of examples) addTab(example)
openFromUrl()
