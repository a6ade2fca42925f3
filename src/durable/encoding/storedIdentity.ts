import { Predicate, Record } from "effect"
import { identityOf } from "../../core/base/valueIdentity.ts"
import type { TextCodec } from "./codecs.ts"

/**
 * Returns a string that is equal for equal stored values. It needs both forms of the value: only the JSON reveals
 * private fields, and only the decoded value reveals which arrays are Maps or Sets, whose order is irrelevant.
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
