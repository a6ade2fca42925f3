/** Checks the manual's pages: every link has a target in the published package, and every code block is well formed. */
import { existsSync, globSync, readFileSync } from "node:fs"
import { dirname, join, normalize } from "node:path"
import { describe, expect, it } from "vitest"

const root = join(import.meta.dirname, "../..")

const read = (path: string) => readFileSync(join(root, path), "utf8")

const pages = globSync(["README.md", "{docs,examples}/**/*.md"], { cwd: root, exclude: ["**/node_modules"] })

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
