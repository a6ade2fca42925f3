import { expect, it } from "@effect/vitest"
import { type ListEntry, readListRow, writeListRow } from "../../../src/durable/encoding/listRows.ts"

const entry = (name: string, index: number, data: ListEntry["value"]["data"], givenName?: string): ListEntry => ({
  name,
  index,
  givenName,
  value: { data, version: 1, shared: undefined }
})

const readBack = (entries: ReadonlyArray<ListEntry>) => readListRow({ value: writeListRow({ entries }) }).entries

it("a list of ids stores each id once", () => {
  const entries = [entry("17", 0, 17), entry("order-4", 1, "order-4")]
  expect(JSON.parse(writeListRow({ entries })).items).toEqual([17, "order-4"])
  expect(readBack(entries)).toEqual(entries)
})

it("an item keeps its name, index and type if they do not follow from its value and position", () => {
  const entries = [
    entry("17", 0, "17"),
    entry("17~2", 1, 17),
    entry("a", 7, "a"),
    entry("b", 3, "b", "b"),
    entry("true", 4, true),
    entry("null", 5, null),
    entry("list,1", 6, ["list", [1]])
  ]
  expect(readBack(entries)).toEqual(entries)
})
