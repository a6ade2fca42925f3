/** The pages of the manual: their links lead somewhere in the package, and those that teach are short. */
import { existsSync, globSync, readFileSync } from "node:fs"
import { dirname, join, normalize } from "node:path"
import { describe, expect, it } from "vitest"

const root = join(import.meta.dirname, "../..")

const read = (path: string) => readFileSync(join(root, path), "utf8")

const pages = globSync(["README.md", "{docs,examples}/**/*.md"], { cwd: root })

/** The text of a page without its blocks of code. */
const proseOf = (page: string) => read(page).replace(/^```.*?^```$/gms, "")

/** Where the relative links of a page lead: a file of the package, and a heading of it. */
const linksOf = (page: string) =>
  [...proseOf(page).matchAll(/\]\((?!https?:)(?<path>[^)#\s]*)(#(?<anchor>[^)\s]*))?\)/g)].map(({ groups }) => ({
    path: groups!.path === "" ? page : normalize(join(dirname(page), groups!.path!)),
    anchor: groups!.anchor ?? ""
  }))

/** The headings of a page as GitHub names them in links. */
const anchorsOf = (page: string) =>
  [...proseOf(page).matchAll(/^#+ (?<heading>.+)$/gm)].map(({ groups }) =>
    groups!
      .heading!.toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-")
  )

/** What every installation of the package has. */
const shipped = /^(README\.md|LICENSE|package\.json|(docs|examples|src)(\/.*)?)$/

describe("a link", () => {
  const links = pages.flatMap((page) => linksOf(page).map((link) => ({ page, ...link })))

  it("leads to a file of the package", () => {
    expect(links.length).toBeGreaterThan(50)
    expect(links.filter(({ path }) => !shipped.test(path) || !existsSync(join(root, path)))).toEqual([])
  })

  it("leads to a heading of its page", () => {
    const toHeadings = links.filter(({ anchor, path }) => anchor !== "" && existsSync(join(root, path)))
    expect(toHeadings.filter(({ anchor, path }) => !anchorsOf(path).includes(anchor))).toEqual([])
  })
})

it("each block of code is opened with its language, and closed", () => {
  const isBroken = (page: string) => /^```/m.test(read(page).replace(/^```\w[^\n]*\n.*?^```$/gms, ""))
  expect(pages.filter(isBroken)).toEqual([])
})

/** The words of a page as `wc -w` counts them, without those in folds. */
const wordsOf = (page: string) =>
  read(page)
    .replace(/^<details>.*?^<\/details>$/gms, "")
    .match(/\S+/g)!.length

it("a page that teaches stays within its words", () => {
  const budgets = [
    { path: /^docs\/(guide|production)\//, most: 1000 },
    { path: /^docs\/cheat-sheet\.md$/, most: 1500 }
  ]
  const tooLong = budgets.flatMap(({ most, path }) => pages.filter((page) => path.test(page) && wordsOf(page) > most))
  expect(tooLong.map((page) => `${page}: ${wordsOf(page)}`)).toEqual([])
})

describe("the reference, without its generated pages,", () => {
  const reference = pages.filter((page) => dirname(page) === "docs/reference")

  it("has at most 47,000 words", () => {
    expect(reference).toContain("docs/reference/guarantees.md")
    expect(reference.flatMap((page) => read(page).match(/\S+/g)!).length).toBeLessThanOrEqual(47_000)
  })

  it("has at most 40 words in a row of a table", () => {
    const rows = reference.flatMap((page) => proseOf(page).match(/^\|.*/gm) ?? [])
    expect(rows).not.toEqual([])
    expect(rows.filter((row) => row.replace(/<!--.*-->/, "").match(/[^\s|]+/g)!.length > 40)).toEqual([])
  })
})
