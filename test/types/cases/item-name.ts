/** Rejects a `name` option that does not produce a name for each item. */
import { Shop } from "../right/shop.ts"

const itemsOf = ({ payload }: { readonly payload: ReadonlyArray<string> }) => payload

export const number = Shop.forEach("Pack", itemsOf, ({ item }) => item, { name: ({ item }) => item.length }) // expect: "'number'", "'string'"
export const text = Shop.forEach("Pack", itemsOf, ({ item }) => item, { name: "item" }) // expect: "'string'"
export const typo = Shop.forEach("Pack", itemsOf, ({ item }) => item, { name: ({ itme }) => itme }) // expect: "'itme'"
export const option = Shop.forEach("Pack", itemsOf, ({ item }) => item, { naem: () => "item" }) // expect: "'naem'"
