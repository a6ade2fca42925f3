import { Join } from "sluice"
import { expect, it } from "vitest"

it("`Join.atLeast` rejects the options of `allSettled` in JavaScript too, instead of waiting for ever", () => {
  // @ts-expect-error It takes one argument.
  expect(() => Join.atLeast(1, { within: "1 second" })).toThrow("it takes no options")
  expect([1, 2].map((count) => Join.atLeast(count))).toEqual([1, 2].map(Join.atLeast))
})
