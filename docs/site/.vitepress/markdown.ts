/** Renders what the manual writes for GitHub: diagrams, code that does not compile, and task lists. */
import type { MarkdownRenderer } from "vitepress"
import { markTimelineColumns } from "./timeline.ts"

/** Underlines the last use of the property or string argument that a compiler's message is about. */
const underline = (html: string, message: string): string => {
  const name = /^error TS\d+: (?:Property '|Argument of type '")(\w+)/.exec(message)?.[1]
  return name === undefined
    ? html
    : html.replace(new RegExp(`^(.*>[^<>]*)\\b${name}\\b`, "s"), `$1<span class="squiggle">${name}</span>`)
}

const addClass = (html: string, name: string): string => html.replace(/(?<=^<div class="[^"]*)"/, ` ${name}"`)

/** Marks the prompts and the output of a terminal session, so that the copy button takes only the commands. */
const markSession = (content: string, escapeHtml: (text: string) => string): string =>
  content
    .trimEnd()
    .split(/^(\$ (?:.*\\\n)*.*\n?)/m)
    .map((text, index) =>
      index % 2 === 1
        ? `<span class="vp-copy-ignore prompt">$ </span>${escapeHtml(text.slice(2))}`
        : `<span class="vp-copy-ignore output">${escapeHtml(text)}</span>`
    )
    .join("")

export const codeBlocks = ({ renderer: { rules }, utils }: MarkdownRenderer): void => {
  const renderCode = rules.fence!
  // The theme styles only fenced code, but a doc comment may have an indented block.
  rules.code_block = renderCode
  rules.fence = (tokens, index, ...rest) => {
    const { content, info } = tokens[index]!
    if (info === "mermaid") {
      const heading = tokens[tokens.slice(0, index).findLastIndex(({ type }) => type === "heading_open") + 1]!.content
      const title = /^title: "(.+)"$/m.exec(content)?.[1] ?? heading
      return `<Diagram source="${encodeURIComponent(content)}" name="${encodeURIComponent(title)}" />`
    }
    const html = renderCode(tokens, index, ...rest)
    if (info === "ts error") return addClass(underline(html, tokens[index + 1]?.content ?? ""), "wrong")
    if (content.startsWith("error TS")) return addClass(html, "message")
    if (info === "text auction") return addClass(html, "timeline")
    if (info === "console")
      return html.replace(/(?<=<code>).*(?=<\/code>)/s, () => markSession(content, utils.escapeHtml))
    if (!content.includes("█")) return html
    const columns = markTimelineColumns(content, utils.escapeHtml)
    return addClass(
      html.replace(/(?<=<code>).*(?=<\/code>)/s, () => columns),
      "timeline"
    )
  }
}

export const taskLists = ({ core }: MarkdownRenderer): void =>
  core.ruler.before("inline", "task-lists", ({ tokens }) => {
    for (const [index, token] of tokens.entries()) {
      if (tokens[index - 2]?.type !== "list_item_open" || !token.content.startsWith("[ ] ")) continue
      tokens[index - 2]!.attrSet("class", "task")
      token.content = `<label><input type="checkbox" />${token.content.slice("[ ] ".length)}</label>`
    }
  })
