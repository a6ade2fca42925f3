/**
 * For an object of a durable store or its copy, the first kept object from which it descends. Contents would not tell two equal rows apart.
 * The link is a private field, which no program can see or copy. A WeakMap would double the time of an update.
 */
import { PrivateFieldCarrier } from "../../../core/engine/userCode/PrivateFieldCarrier.ts"

class Descendant extends PrivateFieldCarrier {
  #ancestor: object

  constructor(object: object, ancestor: object) {
    super(object)
    this.#ancestor = ancestor
  }

  static ancestorOf(object: object): object | undefined {
    return #ancestor in object ? object.#ancestor : ofFrozen.get(object)
  }
}

const ofFrozen = new WeakMap<object, object>()

/** Returns the object itself if it descends from no other. */
export const ancestorOf = (object: object): object => Descendant.ancestorOf(object) ?? object

/** Records that a new object is a copy of another one. */
export const descend = (copy: object, from: object): void => {
  if (Descendant.ancestorOf(copy) !== undefined) return
  if (Object.isExtensible(copy)) new Descendant(copy, ancestorOf(from))
  else ofFrozen.set(copy, ancestorOf(from))
}
