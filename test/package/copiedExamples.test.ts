/** People copy examples, so every example must show two things that are easy to miss. */
import { describe, expect, it } from "vitest"
import { findFiles, read, root } from "../../docs/site/repository.ts"
import { blocksIn } from "../support/blocks.ts"

describe("an example that charges or books, and has `.undo`", () => {
  const examples = [
    ...blocksIn(root).map(({ code, line, source }) => ({ location: `${source}:${line}`, code: code.join("\n") })),
    ...findFiles("{examples,docs/playground/examples}/**/*.ts").map((file) => ({ location: file, code: read(file) }))
  ].filter(({ code }) => code.includes(".undo(") && /\bcharge\b|class Trip\b/i.test(code))

  it("is found in pages, doc comments and programs", () => {
    expect(examples.map(({ location }) => location.split(":")[0])).toEqual(
      expect.arrayContaining(["docs/guide/money.md", "src/core/builder/Handler.ts", "examples/plain-orders/order.ts"])
    )
  })

  // `hangingServices.slow.test.ts` shows what would happen otherwise.
  it.each(examples)("has a `.timeout` first, and gives an async request `abortSignal` ($location)", ({ code }) => {
    for (const step of code.split(".undo(").slice(0, -1)) {
      const chain = step.split(/\.(?:task|forEach|activity)\(/).at(-1)!
      expect(/\.(timeout|retry)\(/.exec(chain)?.[1]).toBe("timeout")
      if (!code.includes(' from "effect"')) expect(chain).toMatch(/[(,] ?abortSignal\)|signal: abortSignal/)
    }
  })
})

describe("a retry's `delay`", () => {
  const retryDelay = /^(?!.*backoff:).*\bdelay: ".*$/m
  const pages = findFiles("README.md", "{docs,examples}/**/*.md").filter((page) => retryDelay.test(read(page)))

  // The site shows only one of a page's two versions.
  it.each(pages)("is said to double where it first appears, in each version of a page (page: %s)", (page) => {
    for (const version of read(page).split("<summary>With Effect")) {
      const first = retryDelay.exec(version)
      if (first !== null) expect(version.slice(0, first.index + first[0].length)).toMatch(/\bdoubles\b/)
    }
  })
})
