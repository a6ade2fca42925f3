/** The search needs a limit because a graph can be infinite: a recursive schema may create new nodes at every level. */
const maxNodes = 10_000

/**
 * Whether any node reachable from `root` passes `test`. Handles cycles, and returns true if the graph is too large to
 * search.
 */
export const someReachable = <N>(
  root: N,
  getNeighbors: (node: N) => Iterable<N>,
  test: (node: N) => boolean
): boolean => {
  const nodes = new Set([root])
  for (const node of nodes) {
    if (test(node) || nodes.size > maxNodes) return true
    for (const neighbor of getNeighbors(node)) nodes.add(neighbor)
  }
  return false
}
