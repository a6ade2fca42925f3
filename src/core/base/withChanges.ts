/** Returns an object of the same class with some properties replaced. */
export const withChanges = <A extends object>(node: A, changes: Partial<A>): A =>
  Object.assign(Object.create(Object.getPrototypeOf(node)), node, changes)
