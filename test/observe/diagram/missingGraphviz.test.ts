/** Tests diagrams when the optional Graphviz package is not installed. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Diagram from "sluice/diagram"
import { vi } from "vitest"
import { chain } from "./graphs.ts"

vi.mock("@hpcc-js/wasm-graphviz", () => {
  throw new Error("not installed")
})

it.effect("`Diagram.svg` fails with `GraphvizUnavailable`, naming the package to install, if Graphviz is missing", () =>
  Effect.gen(function* () {
    const error = yield* Effect.flip(Diagram.svg(chain))
    expect(error._tag).toBe("GraphvizUnavailable")
    expect(error.package).toBe("@hpcc-js/wasm-graphviz")
    expect(error.cause).toBeInstanceOf(Error)
    expect(error.message).toBe(
      "SVG needs the package '@hpcc-js/wasm-graphviz', which could not be loaded: run `npm install @hpcc-js/wasm-graphviz`"
    )
  })
)

it("`Diagram.mermaid` and `Diagram.dot` work without the Graphviz package", () => {
  expect(Diagram.mermaid(chain)).toContain("Pick --> Pack")
  expect(Diagram.dot(chain)).toContain('"Pick" -> "Pack"')
})
