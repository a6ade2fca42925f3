/**
 * Records which store object each copy was made from, so that two list elements with equal contents can be told apart.
 * A copy holds its original in a private field, which user code cannot see or copy. Using a WeakMap for all copies
 * instead would make updates twice as slow.
 */
import { PrivateFieldCarrier } from "../../../core/engine/userCode/PrivateFieldCarrier.ts"

class Descendant extends PrivateFieldCarrier {
  #ancestor: object

  constructor(object: object, ancestor: object) {
    super(object)
    this.#ancestor = ancestor
  }

  static ancestorOf(object: object): object | undefined {
    return #ancestor in object ? object.#ancestor : frozenAncestors.get(object)
  }
}

const frozenAncestors = new WeakMap<object, object>()

export const ancestorOf = (object: object): object => Descendant.ancestorOf(object) ?? object

export const descend = (copy: object, from: object): void => {
  if (Descendant.ancestorOf(copy) !== undefined) return
  if (Object.isExtensible(copy)) new Descendant(copy, ancestorOf(from))
  else frozenAncestors.set(copy, ancestorOf(from))
}
