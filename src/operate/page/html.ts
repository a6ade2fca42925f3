/** HTML in which inserted texts never become markup, and invisible control characters become visible. */
import { escapeEachLine } from "../../core/base/escapeControlChars.ts"

/** Markup from this program, in which inserted texts are escaped. */
export class Html {
  readonly markup: string

  constructor(markup: string) {
    this.markup = markup
  }
}

/** Values that can be inserted into HTML. `undefined` and `false` insert nothing. */
export type Content = Html | string | number | false | undefined | ReadonlyArray<Content>

export const html = (parts: TemplateStringsArray, ...contents: ReadonlyArray<Content>): Html =>
  new Html(String.raw({ raw: parts }, ...contents.map(write)))

const write = (content: Content): string => {
  if (content instanceof Html) return content.markup
  if (typeof content === "object") return content.map(write).join("")
  return content === undefined || content === false ? "" : escape(escapeEachLine(String(content)))
}

/** Returns the value of a field exactly as the user has typed it. */
export const typed = (text: string): Html => new Html(escape(text))

const escape = (text: string): string => text.replace(/[&<>"']/g, (character) => `&#${character.codePointAt(0)};`)

/** Longest part of a name that a list shows, in characters. */
const longest = 200

/** Returns a name, or the beginning of a long one. */
export const short = (name: string): string => (name.length > longest ? `${name.slice(0, longest)}…` : name)

/** Draws a table. Its roles keep it a table for screen readers, even if a narrow screen shows it as a list. A single cell fills its row. */
export const table = (
  kind: string,
  caption: string,
  titles: ReadonlyArray<string>,
  rows: ReadonlyArray<ReadonlyArray<Content>>
): Html => html`<table class="${kind}" role="table"><caption>${caption}</caption>
<thead role="rowgroup"><tr role="row">${titles.map((title) => html`<th role="columnheader" scope="col">${title}</th>`)}</tr></thead>
<tbody role="rowgroup">
${rows.map((cells) => html`<tr role="row">${cells.map((cell) => html`<td role="cell"${cells.length === 1 && html` colspan="${titles.length}"`}>${cell}</td>`)}</tr>\n`)}</tbody></table>`
