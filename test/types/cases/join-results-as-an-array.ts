/** Rejects using `results` as an array when the join rule provides an object. */
import { Schema } from "effect"
import { Join, Workflow } from "sluice"

class Quote extends Workflow.define("Quote")
  .state("Ask", Schema.Array(Schema.String), ["Quoted"])
  .exit("Quoted", Schema.Array(Schema.String))
  .start("Ask") {}

const ask = Quote.forEach(
  "Ask",
  ({ payload }) => payload,
  ({ item }) => item.length
)

ask.join(Join.allSettled, ({ results, to }) => to.Quoted(results.map(String))) // expect: "'map'", '{ readonly successes:'
ask.join(Join.atLeast(2), ({ results, to }) => to.Quoted(results.map(String))) // expect: "'map'", '{ readonly successes:'
ask.join(Join.allSettled({ failures: 1 }), ({ results, to }) => to.Quoted([...results])) // expect: '{ readonly successes:'
