/**
 * A base class whose constructor returns `target`, so that a subclass's `#private` fields are added to that existing
 * object.
 */
export class PrivateFieldCarrier {
  constructor(target: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is the purpose of the class
    return target
  }
}
