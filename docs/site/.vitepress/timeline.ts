/**
 * Marks the columns of a timeline from `Timeline.text`. Its lines are too long for a phone, where the bars would push
 * each branch's outcome off the screen. So there, the style sheet moves each bar below its label and outcome.
 */

/** Returns the HTML for the inside of a `<code>` element. Its text is unchanged, so that it can still be copied. */
export const markTimelineColumns = (timeline: string, escapeHtml: (text: string) => string): string => {
  const lines = timeline.trimEnd().split("\n")
  const [axis = "", run = ""] = lines
  // The axis begins where the bars begin, and the run's own bar spans their whole width.
  const start = axis.search(/\S/)
  const end = run.indexOf(" ", start)
  const span = (name: string, text: string): string => `<span class="${name}">${escapeHtml(text)}</span>`
  const row = (line: string): string => {
    const columns = span("label", line.slice(0, start)) + span("bar", line.slice(start, end))
    return `<span class="row" style="--columns: ${end - start}">${columns}${span("outcome", line.slice(end))}</span>`
  }
  return [...lines.slice(0, -1).map(row), span("legend", lines.at(-1)!)].join("\n")
}
