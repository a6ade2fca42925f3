/**
 * Why the compiler gets some cells wrong. docs/reference/compiler-errors.md states each cause, with the form that is safe.
 * `open-cells.txt` lists the cells themselves.
 */
import type { Cell } from "./cells.ts"

export type Causes = Readonly<Record<string, (cell: Cell) => boolean>>

export const whyMistakesCompile: Causes = {
  "The function is typed with another state's whole context": ({ mistake, way }) =>
    mistake === "missing field" && way === "named, whole context",
  "The record's annotation hides the types of its functions": ({ way }) => way === "annotated record",
  "The stub is optional": ({ position, way }) => position === "stubs" && way.startsWith("optional"),
  "The split is annotated before its join": ({ position, way }) => position === "branch policy" && way.includes("part")
}

export const whyTwinsAreRejected: Causes = {
  "A check cannot be decided for a generic error or service": ({ way }) => way === "generic factory",
  "A decorated filter seems to need its signal from the split": ({ position, way }) =>
    position === "signal filter" && way === "decorated",
  "The compiler infers a choice between records from the smaller one": ({ way }) => way.startsWith("optional entry")
}
