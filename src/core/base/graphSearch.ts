/** Number of nodes after which a search ends. A function that makes a recursive schema anew at each level has no last node. */
const mostNodes = 10_000

/** Whether a node, or one that it leads to, may pass a test. The nodes may form cycles. */
export const reaches = <N>(root: N, next: (node: N) => Iterable<N>, test: (node: N) => boolean): boolean => {
  const nodes = new Set([root])
  for (const node of nodes) {
    if (test(node) || nodes.size > mostNodes) return true
    for (const other of next(node)) nodes.add(other)
  }
  return false
}
