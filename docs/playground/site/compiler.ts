/** A web worker with TypeScript's language service, for the single file in the editor. */
import ts from "typescript60"
import { compilerOptions, libFolder, mainFile } from "./compilerOptions.ts"
import type { CompilerReply, CompilerResults, ToCompiler } from "./protocol.ts"

let files: Record<string, string> = {}
let declarationsLoaded: Promise<unknown> | undefined
let source = ""
let version = 0

const readFile = (path: string): string | undefined => (path === mainFile ? source : files[path])

const service = ts.createLanguageService({
  readFile,
  fileExists: (path) => readFile(path) !== undefined,
  getCompilationSettings: () => compilerOptions,
  getScriptFileNames: () => [mainFile],
  getScriptVersion: (path) => (path === mainFile ? String(version) : "0"),
  getScriptSnapshot: (path) => {
    const text = readFile(path)
    return text === undefined ? undefined : ts.ScriptSnapshot.fromString(text)
  },
  getCurrentDirectory: () => "/",
  getDefaultLibFileName: () => `${libFolder}/lib.d.ts`,
  useCaseSensitiveFileNames: () => true
})

/** TypeScript's kinds of completion, as the icons that CodeMirror has. */
const completionIcons: Readonly<Record<string, string>> = {
  class: "class",
  function: "function",
  keyword: "keyword",
  method: "method",
  property: "property",
  string: "text"
}

const methods: { readonly [Method in keyof CompilerResults]: (position: number) => CompilerResults[Method] } = {
  check: () => {
    // Syntax errors are shown alone. Otherwise, a half-written line would underline the whole workflow.
    const syntaxErrors = service.getSyntacticDiagnostics(mainFile)
    const errors = syntaxErrors.length > 0 ? syntaxErrors : service.getSemanticDiagnostics(mainFile)
    return errors.map(({ length = 0, messageText, start = 0 }) => ({
      from: start,
      to: start + length,
      message: ts.flattenDiagnosticMessageText(messageText, "\n")
    }))
  },
  complete: (position) =>
    (service.getCompletionsAtPosition(mainFile, position, {})?.entries ?? [])
      .filter(({ kindModifiers }) => !kindModifiers?.includes("deprecated"))
      .map(({ kind, name, sortText }) => ({
        label: name,
        type: completionIcons[kind] ?? "variable",
        sortText: sortText + name
      })),
  hover: (position) => {
    const info = service.getQuickInfoAtPosition(mainFile, position)
    const signature = ts.displayPartsToString(info?.displayParts)
    // An unknown name has the type `any`, which would only distract from its error.
    if (info === undefined || signature === "any") return undefined
    const { length, start } = info.textSpan
    const [summary = ""] = ts.displayPartsToString(info.documentation).split("\n\n")
    return { from: start, to: start + length, signature, documentation: summary }
  },
  emit: () => ts.transpile(source, { module: ts.ModuleKind.CommonJS, target: compilerOptions.target })
}

self.onmessage = async ({ data, ports: [port] }: MessageEvent<ToCompiler>): Promise<void> => {
  if ("declarations" in data) {
    declarationsLoaded = data.declarations.text().then((json) => (files = JSON.parse(json)))
    return
  }
  const reply = (message: CompilerReply<unknown>): void => port?.postMessage(message)
  try {
    await declarationsLoaded
    if (data.source !== source) {
      source = data.source
      version++
    }
    reply({ result: methods[data.method](data.position) })
  } catch (error) {
    reply({ error: String(error) })
  }
}
