/** Checks how the site arranges the manual. `test/examples/manual.system.test.ts` tests the built site. */
import { describe, expect, it } from "vitest"
import { allPages, backMatter, chapters } from "../../docs/site/contents.ts"
import { linksOf, read } from "../../docs/site/repository.ts"
import { miniSearch, synonyms } from "../../docs/site/search.ts"
import { foldsToTabs } from "../../docs/site/tabs.ts"

const pagesOf = (title: string) => chapters.find((chapter) => chapter.title === title)!.pages

describe("the order of pages", () => {
  it("the README gives every guide and production page its place, with Effect second", () => {
    const listed = linksOf("README.md", "## Documentation")
    expect([...pagesOf("Guide"), ...pagesOf("Production")].filter((page) => !listed.includes(page))).toEqual([])
    expect(pagesOf("Guide")[1]).toBe("docs/guide/effect.md")
  })

  it("the first link under each guide page's 'Next' leads to the next page in the sidebar", () => {
    const guide = pagesOf("Guide")
    expect(guide.slice(0, -1).map((page) => linksOf(page, "## Next")[0])).toEqual(guide.slice(1))
  })

  it("the search ranks the appendix and the contributors' pages below the examples", () => {
    const boostOf = (page: string) => miniSearch.searchOptions.boostDocument(`/${page.replace(/md$/, "html")}`, "retry")
    expect(
      backMatter.flatMap(({ pages }) => pages).filter((page) => boostOf(page) >= boostOf("examples/index.md"))
    ).toEqual([])
  })
})

it.each(Object.keys(synonyms))("a search synonym belongs to exactly one page (heading: %s)", (heading) => {
  expect(allPages.filter((page) => read(page).split("\n").includes(heading))).toHaveLength(1)
})

describe("turning folds into tabs", () => {
  it.each(allPages.filter((page) => read(page).includes("<summary>With Effect")))(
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

  it("a file that both versions share stays outside the tabs", () => {
    const converted = foldsToTabs(read("docs/guide/retries.md"))
    expect(converted.indexOf("// main.ts")).toBeGreaterThan(converted.lastIndexOf("</div>"))
  })
})
