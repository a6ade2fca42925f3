/** Checks the manual's pages: every link has a target in the published package, and code blocks are well formed. */
import { existsSync, globSync, readFileSync } from "node:fs"
import { dirname, join, normalize } from "node:path"
import { describe, expect, it } from "vitest"
import { slugify } from "../../docs/site/slugify.ts"

const root = join(import.meta.dirname, "../..")

const read = (path: string) => readFileSync(join(root, path), "utf8")

const pages = globSync(["*.md", "{docs,examples}/**/*.md"], { cwd: root, exclude: ["**/node_modules", "**/dist"] })

/** Returns the text of a page without its code blocks. */
const proseOf = (page: string) => read(page).replace(/^```.*?^```$/gms, "")

/** Returns the target file and heading anchor of each relative link on a page. */
const linksOf = (page: string) =>
  [...proseOf(page).matchAll(/\]\((?!https?:)(?<path>[^)#\s]*)(#(?<anchor>[^)\s]*))?\)/g)].map(({ groups }) => ({
    path: groups!.path === "" ? page : normalize(join(dirname(page), groups!.path!)),
    anchor: groups!.anchor ?? ""
  }))

/** Returns the anchors that GitHub generates for the headings of a page. It numbers repeated ones. */
const anchorsOf = (page: string) =>
  Array.from(proseOf(page).matchAll(/^#+ (.+)$/gm), ([, heading]) => slugify(heading!)).map((slug, index, slugs) => {
    const earlier = slugs.slice(0, index).filter((other) => other === slug).length
    return earlier === 0 ? slug : `${slug}-${earlier}`
  })

/** Matches the paths that are included in the published package. */
const shipped = /^((README|CHANGELOG|CONTRIBUTING)\.md|LICENSE|package\.json|(docs|examples|src)(\/.*)?)$/

describe("links in the documentation", () => {
  const links = pages.flatMap((page) => linksOf(page).map((link) => ({ page, ...link })))

  it("every relative link points to a file that is included in the published package", () => {
    expect(links.length).toBeGreaterThan(50)
    expect(links.filter(({ path }) => !shipped.test(path) || !existsSync(join(root, path)))).toEqual([])
  })

  // site.slow.test.ts checks the links to declarations in the source.
  it("every link with an anchor points to a heading that exists on the target page", () => {
    const toHeadings = links.filter(
      ({ anchor, path }) => anchor !== "" && !path.startsWith("src/") && existsSync(join(root, path))
    )
    expect(toHeadings.filter(({ anchor, path }) => !anchorsOf(path).includes(anchor))).toEqual([])
  })
})

it.each([
  ["docs/recipes.md", "a-conditional-branch"],
  ["docs/production/frameworks.md", "add-sluice-to-your-application"],
  ["docs/reference/queues.md", "which-runs-count-toward-concurrency"]
])("a section that a message or doc comment names exists (%s#%s)", (page, anchor) => {
  expect(anchorsOf(page)).toContain(anchor)
})

it("every code block in the documentation names its language and has a closing fence", () => {
  const isBroken = (page: string) => /^```/m.test(read(page).replace(/^```\w[^\n]*\n.*?^```$/gms, ""))
  expect(pages.filter(isBroken)).toEqual([])
})
