/** Shows a workflow's `.never` rules as sentences, for operators who have not read its code. */
import type { Graph, GraphRule } from "../../core/graph/Graph.ts"
import { anyExit, parseTransition } from "../../core/graph/pathRules.ts"
import { type Content, type Html, html } from "./html.ts"

export const drawRules = ({ rules }: Graph): Content =>
  rules !== undefined &&
  html`<section class="card" id="rules" aria-labelledby="rules-title"><h2 id="rules-title">Rules</h2>
<ul>${rules.map((rule) => html`<li>${describeRule(rule)}</li>`)}</ul>
<p class="soft">Rules only restrict transitions. A run can still fail or be cancelled in any state, and an operator can move it.</p></section>`

const describeRule = ({ after, reach, without }: GraphRule): Html => {
  const subject = after === undefined ? "A run" : html`After ${describeTransition(after)}, a run`
  const goal = reach === anyExit ? "an exit" : html`<b>${reach}</b>${after === reach && " again"}`
  const exceptions = without.map(
    (name, index) => html` ${index === 0 ? "without first" : "or"} ${describeTransition(name)}`
  )
  return html`${subject} never reaches ${goal}${exceptions}.`
}

const describeTransition = (name: string): Html => {
  const { from, to } = parseTransition(name)
  return to === undefined ? html`entering <b>${from}</b>` : html`going from <b>${from}</b> to <b>${to}</b>`
}
