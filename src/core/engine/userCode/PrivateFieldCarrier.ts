/** Lets a subclass add its private fields to any object. */
export class Adopting {
  constructor(target: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is the purpose of the class
    return target
  }
}
