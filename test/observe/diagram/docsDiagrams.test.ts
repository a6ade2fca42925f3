/** The diagrams in the documentation must match what the code generates. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { Data, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import { expect, it } from "vitest"
import { adExchange } from "../../../examples/ad-exchange/handlers.ts"

const read = (path: string) => readFileSync(join(import.meta.dirname, "../../..", path), "utf8")

it("the diagram in the ad exchange example's README matches the generated Mermaid output", () => {
  expect(read("examples/ad-exchange/README.md")).toContain(`\`\`\`mermaid\n${Diagram.mermaid(adExchange)}\`\`\``)
})

it("the checkout diagram in the diagrams reference page matches the generated Mermaid output", () => {
  class Failed extends Data.TaggedError("Failed") {}
  class Checkout extends Workflow.define("Checkout")
    .state("Check", Schema.String, ["Charge", "Declined"])
    .state("Charge", Schema.String, ["Paid"])
    .exit("Paid", Schema.String)
    .exit("Declined", Schema.String)
    .start("Check") {}
  const checkout = Checkout.implement({
    Check: Checkout.split("Check", { fraud: () => Effect.fail(new Failed()), shelf: () => Effect.fail(new Failed()) })
      .join(Join.all, ({ to }) => to.Charge(""))
      .timeout("100 millis")
      .catch(({ to }) => to.Declined("")),
    Charge: ({ payload, to }) => to.Paid(payload)
  })
  expect(read("docs/reference/diagrams.md")).toContain(`\`\`\`mermaid\n${Diagram.mermaid(checkout)}\`\`\``)
})
