/**
 * Links each copy of a store object to the original that it descends from, because comparing contents cannot tell two
 * equal list elements apart. The link is a private field, which user code cannot see or copy. Using a WeakMap for all
 * objects would double the time that an update takes.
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
