/** A small HTML template tag that escapes interpolated strings and makes control characters visible. */
import { escapeEachLine } from "../../core/base/escapeControlChars.ts"

/** Trusted markup, which the `html` tag inserts without escaping. */
export class Html {
  readonly markup: string

  constructor(markup: string) {
    this.markup = markup
  }
}

export type Content = Html | string | number | false | undefined | ReadonlyArray<Content>

export const html = (parts: TemplateStringsArray, ...contents: ReadonlyArray<Content>): Html =>
  new Html(String.raw({ raw: parts }, ...contents.map(render)))

const render = (content: Content): string => {
  if (content instanceof Html) return content.markup
  if (typeof content === "object") return content.map(render).join("")
  return content === undefined || content === false ? "" : escape(escapeEachLine(String(content)))
}

/** Escapes a form field's value but leaves control characters intact, so that the browser submits it back unchanged. */
export const verbatim = (text: string): Html => new Html(escape(text))

const escape = (text: string): string => text.replace(/[&<>"']/g, (character) => `&#${character.codePointAt(0)};`)

const maxLabelLength = 200

export const truncate = (name: string): string =>
  name.length > maxLabelLength ? `${name.slice(0, maxLabelLength)}…` : name

/**
 * Draws a table. Explicit ARIA roles keep it a table for screen readers when CSS turns it into a list. A row with one
 * `td` spans all columns.
 */
export const table = (
  className: string,
  caption: string,
  titles: ReadonlyArray<string>,
  rows: ReadonlyArray<ReadonlyArray<Content>>
): Html => html`<table class="${className}" role="table"><caption>${caption}</caption>
<thead role="rowgroup"><tr role="row">${titles.map((title) => html`<th role="columnheader" scope="col">${title}</th>`)}</tr></thead>
<tbody role="rowgroup">
${rows.map((cells) => html`<tr role="row">${cells.map((cell) => html`<td role="cell"${cells.length === 1 && html` colspan="${titles.length}"`}>${cell}</td>`)}</tr>\n`)}</tbody></table>`
