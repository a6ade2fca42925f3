/** Decides which phases are drawn as boxes, and writes a diagram's nodes inside those boxes. */
import type { GraphPhase } from "../../core/graph/Graph.ts"

/** The box around the states of a phase. */
export interface DiagramBox {
  readonly id: string
  readonly title: string
}

/**
 * Returns the phases that get a box, outer ones first. Boxes cannot intersect, so a phase gets none if it partly overlaps
 * a larger phase, or an earlier one of the same size.
 */
export const findBoxedPhases = (phases: ReadonlyArray<GraphPhase>): ReadonlyArray<GraphPhase> => {
  const boxed: Array<GraphPhase> = []
  for (const phase of phases.toSorted((a, b) => b.states.length - a.states.length)) {
    const isApartFrom = ({ states }: GraphPhase) => !phase.states.some((state) => states.includes(state))
    if (boxed.every((other) => containsAll(other, phase.states) || isApartFrom(other))) boxed.push(phase)
  }
  return boxed
}

export const containsAll = ({ states }: GraphPhase, names: ReadonlyArray<string>): boolean =>
  names.every((name) => states.includes(name))

/** Returns a line for each node. `writeBox` returns the lines that open and close a box. */
export const writeInBoxes = <Node extends { readonly boxes?: ReadonlyArray<DiagramBox> }>(
  nodes: ReadonlyArray<Node>,
  writeNode: (node: Node) => string,
  writeBox: (box: DiagramBox) => readonly [open: string, close: string],
  depth = 0
): ReadonlyArray<string> =>
  nodes.flatMap((node) => {
    const box = node.boxes?.[depth]
    if (box === undefined) return writeNode(node)
    const inside = nodes.filter(({ boxes }) => boxes?.[depth]?.id === box.id)
    // The box is written in place of its first node.
    if (node !== inside[0]) return []
    const [open, close] = writeBox(box)
    return [open, ...writeInBoxes(inside, writeNode, writeBox, depth + 1).map((line) => `  ${line}`), close]
  })
