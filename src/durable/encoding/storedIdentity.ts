import { Predicate, Record } from "effect"
import { identityOf } from "../../core/base/valueIdentity.ts"
import type { TextCodec } from "./codecs.ts"

/**
 * Returns a string for comparing stored values: equal values give the same string. It uses both the JSON and the
 * decoded value. Only the JSON reveals private fields, and only the decoded value reveals which arrays are really Maps
 * or Sets, whose order is irrelevant.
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
