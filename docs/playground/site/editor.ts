/** Configures CodeMirror, and connects its completions and hovers to the compiler. */
import { autocompletion, type CompletionSource, closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete"
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands"
import { typescriptLanguage } from "@codemirror/lang-javascript"
import { bracketMatching, indentOnInput, syntaxHighlighting } from "@codemirror/language"
import type { Extension } from "@codemirror/state"
import { EditorView, type HoverTooltipSource, hoverTooltip, keymap, lineNumbers } from "@codemirror/view"
import { tagHighlighter, tags } from "@lezer/highlight"
import { element } from "./dom.ts"
import type { AskCompiler } from "./workers.ts"

/** The colours of these classes are in `style.css`. */
const highlighter = tagHighlighter([
  { tag: tags.keyword, class: "keyword" },
  { tag: tags.string, class: "string" },
  { tag: [tags.number, tags.bool], class: "literal" },
  { tag: [tags.typeName, tags.className], class: "type" },
  { tag: [tags.function(tags.variableName), tags.function(tags.propertyName)], class: "call" },
  { tag: tags.comment, class: "comment" }
])

const completions =
  (askCompiler: AskCompiler): CompletionSource =>
  async (context) => {
    if (!context.explicit && context.matchBefore(/[\w$."]/) === null) return null
    const from = context.matchBefore(/[\w$]+/)?.from ?? context.pos
    const options = await askCompiler("complete", context.state.doc.toString(), context.pos)
    return { from, options, validFor: /^[\w$]*$/ }
  }

const hovers =
  (askCompiler: AskCompiler): HoverTooltipSource =>
  async ({ state }, position) => {
    const hover = await askCompiler("hover", state.doc.toString(), position)
    if (hover === undefined) return null
    const dom = element("div", { className: "hover" }, element("pre", {}, hover.signature))
    if (hover.documentation !== "") dom.append(element("p", {}, hover.documentation))
    return { pos: hover.from, end: hover.to, create: () => ({ dom }) }
  }

export const editorExtensions = (askCompiler: AskCompiler): Extension => [
  lineNumbers(),
  history(),
  indentOnInput(),
  bracketMatching(),
  closeBrackets(),
  typescriptLanguage,
  syntaxHighlighting(highlighter),
  autocompletion({ override: [completions(askCompiler)] }),
  hoverTooltip(hovers(askCompiler), { hideOnChange: true }),
  keymap.of([...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap]),
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ "aria-label": "Program", tabindex: "0" })
]
