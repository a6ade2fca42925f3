import { Predicate, Record } from "effect"
import { identityOf } from "../../core/base/valueIdentity.ts"
import type { TextCodec } from "./codecs.ts"

/**
 * Returns the identity of a stored value. Only its text shows the private fields of an object. Only the value that is read shows which
 * lists of the text are maps and sets, whose order does not count.
 */
export const storedIdentityOf = ({ decode }: TextCodec, text: string): string => {
  const [value, json] = [decode(text), JSON.parse(text)]
  return identityOf([value, hasCollection(value) ? withoutOrder(json) : json])
}

const hasCollection = (value: unknown): boolean =>
  Predicate.isObjectKeyword(value) &&
  ((Predicate.isIterable(value) && !Array.isArray(value)) || Object.values(value).some(hasCollection))

const withoutOrder = (json: unknown): unknown => {
  if (Array.isArray(json)) return json.map((item) => identityOf(withoutOrder(item))).sort()
  return Predicate.isObject(json) ? Record.map(json, withoutOrder) : json
}
