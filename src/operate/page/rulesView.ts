/** Shows the rules of `.never` as sentences, for operators who have not read the definition. */
import type { Graph, GraphRule } from "../../core/graph/Graph.ts"
import { anyExit, parseTransition } from "../../core/graph/pathRules.ts"
import { type Content, type Html, html } from "./html.ts"

/** Draws the list of a workflow's rules, or nothing if it has none. */
export const drawRules = ({ rules }: Graph): Content =>
  rules !== undefined &&
  html`<section class="card" id="rules" aria-labelledby="rules-title"><h2 id="rules-title">Rules</h2>
<ul>${rules.map((rule) => html`<li>${sentenceOf(rule)}</li>`)}</ul>
<p class="soft">Rules only restrict transitions. A run can still fail or be cancelled in any state, and an operator can move it.</p></section>`

const sentenceOf = ({ after, reach, without }: GraphRule): Html => {
  const subject = after === undefined ? "A run" : html`After ${passing(after)}, a run`
  const goal = reach === anyExit ? "an exit" : html`<b>${reach}</b>${after === reach && " again"}`
  const exceptions = without.map((name, index) => html` ${index === 0 ? "without first" : "or"} ${passing(name)}`)
  return html`${subject} never reaches ${goal}${exceptions}.`
}

const passing = (name: string): Html => {
  const { from, to } = parseTransition(name)
  return to === undefined ? html`entering <b>${from}</b>` : html`going from <b>${from}</b> to <b>${to}</b>`
}
