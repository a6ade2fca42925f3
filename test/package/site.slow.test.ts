/** Checks how the site arranges the manual. `test/examples/manual.long.test.ts` tests the built site. */
import { describe, expect, it } from "vitest"
import { apiPages } from "../../docs/site/apiPages.ts"
import { allPages, backMatter, chapters, guide } from "../../docs/site/contents.ts"
import { linksOf, readPage, readWithLinks } from "../../docs/site/manual.ts"
import { findFiles, read } from "../../docs/site/repository.ts"
import { miniSearch, synonyms } from "../../docs/site/search.ts"
import { foldsToTabs } from "../../docs/site/tabs.ts"

const pagesOf = (title: string) => chapters.find((chapter) => chapter.title === title)!.pages

describe("the order of pages", () => {
  it("the contents page gives every guide and production page its place, with Effect second", () => {
    const listed = linksOf("docs/README.md")
    expect(findFiles("docs/{guide,production}/*.md").filter((page) => !listed.includes(page))).toEqual([])
    expect(pagesOf("Read first")[1]).toBe("docs/guide/effect.md")
  })

  it("the sidebar begins with the guide's two parts, and has every page once", () => {
    expect(chapters.slice(0, 2).map(({ title }) => title)).toEqual(["Read first", "When you need it"])
    expect([...allPages].sort()).toEqual([...findFiles("*.md", "{docs,examples}/**/*.md"), ...apiPages.keys()].sort())
  })

  it.each(guide)(
    "the first link under a page's 'Next' leads to the next page in the sidebar (part: $title)",
    ({ pages }) => {
      expect(pages.slice(0, -1).map((page) => linksOf(page, "## Next")[0])).toEqual(pages.slice(1))
    }
  )

  /** Counts the words of the pages' async versions, with code and diagrams. */
  const countWords = (pages: ReadonlyArray<string>) =>
    pages.flatMap(
      (page) =>
        read(page)
          .replace(/^<details>.*?^<\/details>/gms, "")
          .match(/\S+/g)!
    ).length

  it("a service with children, money and limits takes at most 15,000 words of reading, with the README", () => {
    const pages = pagesOf("Read first").filter((page) => page !== "docs/guide/effect.md")
    expect(countWords(["README.md", ...pages])).toBeLessThan(15_000)
  })

  it("someone with async functions has about 8,000 words to read first, counting code and diagrams", () => {
    const optional = [
      "docs/guide/effect.md",
      "docs/guide/sagas.md",
      "docs/guide/parallel.md",
      "docs/guide/money.md",
      "docs/guide/child-workflows.md",
      "docs/production/queues.md",
      "docs/production/databases.md"
    ]
    expect(countWords(pagesOf("Read first").filter((page) => !optional.includes(page)))).toBeLessThan(8000)
  })

  it.each(findFiles("docs/guide/*.md"))("a guide page's Effect version follows everything else (page: %s)", (page) => {
    const [, links] = read(page).split("\n## Next\n")
    expect(read(page).split("<details>").length).toBe(links!.split("<details>").length)
    expect(links!.replace(/^<details>.*?^<\/details>|^- .*?$/gms, "").trim()).toBe("")
  })

  it("the search ranks the appendix and the contributors' pages below the examples", () => {
    const boostOf = (page: string) => miniSearch.searchOptions.boostDocument(`/${page.replace(/md$/, "html")}`, "retry")
    expect(
      backMatter.flatMap(({ pages }) => pages).filter((page) => boostOf(page) >= boostOf("examples/index.md"))
    ).toEqual([])
  })
})

describe("links to the source", () => {
  const onSite = (page: string) => readWithLinks(page, (path) => `/${path}`)

  it("a link to a declaration or an entry point leads to its API page", () => {
    expect(onSite("docs/reference/runs.md")).toContain("](/docs/reference/api/promise.md#open)")
    expect(onSite("docs/README.md")).toContain("](/docs/reference/api/README.md)")
  })

  it("every link to a declaration names the file and the API heading of that declaration", () => {
    expect(allPages.flatMap((page) => onSite(page).match(/\]\(\/src\/[^)]*#[^)]*\)/g) ?? [])).toEqual([])
  })
})

it.each(Object.keys(synonyms))("a search synonym belongs to exactly one page (heading: %s)", (heading) => {
  expect(allPages.filter((page) => readPage(page).split("\n").includes(heading))).toHaveLength(1)
})

describe("turning folds into tabs", () => {
  it.each(allPages.filter((page) => readPage(page).includes("<summary>With Effect")))(
    "every line of text and code is kept (page: %s)",
    (page) => {
      const linesOf = (markdown: string) =>
        markdown
          .split("\n")
          .filter((line) => !/^(<.*>|\*\*With Effect\*\*|)$/.test(line))
          .sort()
      const converted = foldsToTabs(read(page))
      expect(converted).not.toContain("<summary>With Effect")
      expect(linesOf(converted)).toEqual(linesOf(read(page)))
    }
  )

  it.each(findFiles("docs/guide/*.md"))("no code is left below a guide page's last links (page: %s)", (page) => {
    expect(foldsToTabs(read(page)).split("\n## Next\n")[1]).not.toContain("```")
  })

  it("a file that both versions share stays outside the tabs", () => {
    const converted = foldsToTabs(read("docs/guide/retries.md"))
    expect(converted.indexOf("// main.ts")).toBeGreaterThan(converted.lastIndexOf("</div>"))
  })
})
