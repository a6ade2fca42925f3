import { type DefaultTheme, defineConfig } from "vitepress"
import { findFiles, linksOf, read, siteFileOf } from "../pages.ts"

/** Lists a folder's pages in the order of their last links in `index`, whose table of contents comes at its end. */
const section = (text: string, pattern: string, index: string): DefaultTheme.SidebarItem => {
  const links = [index, ...linksOf(index)].map(siteFileOf)
  const rankOf = (page: string): number => links.lastIndexOf(siteFileOf(page)) + 1 || links.length + 1
  const items = findFiles(pattern)
    .sort((one, other) => rankOf(one) - rankOf(other))
    .map((page) => ({ text: /^# (.+)/m.exec(read(page))![1]!.replaceAll("`", ""), link: `/${siteFileOf(page)}` }))
  return { text, items, collapsed: true }
}

/** The manual's links use the anchors that GitHub generates. */
const slugify = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-")

export default defineConfig({
  title: "Sluice",
  description: JSON.parse(read("package.json")).description,
  srcDir: ".cache/pages",
  // Without an icon, browsers request one from outside the site.
  head: [["link", { rel: "icon", href: "data:," }]],
  // The search index is one large chunk, which is loaded on the first search.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  markdown: {
    anchor: { slugify },
    // Braces are ordinary text on GitHub.
    attrs: { disable: true },
    config: ({ renderer: { rules } }) => {
      const renderCode = rules.fence!
      rules.fence = (tokens, index, ...rest) => {
        const { content, info } = tokens[index]!
        return info === "mermaid"
          ? `<Diagram source="${encodeURIComponent(content)}" />`
          : renderCode(tokens, index, ...rest)
      }
    }
  },
  themeConfig: {
    search: { provider: "local", options: { detailedView: true } },
    outline: [2, 3],
    nav: [
      { text: "Guide", link: "/docs/guide/start" },
      { text: "Reference", link: "/docs/reference/" },
      // With a target, the browser loads the page, which VitePress's router does not know.
      { text: "Playground", link: "/playground/", target: "_self" }
    ],
    sidebar: [
      { ...section("Guide", "docs/guide/*.md", "README.md"), collapsed: false },
      section("Production", "docs/production/*.md", "README.md"),
      section("Patterns", "docs/{cheat-sheet,recipes}.md", "README.md"),
      section("Examples", "examples/**/*.md", "examples/README.md"),
      section("Coming from", "docs/coming-from/*.md", "README.md"),
      section("Reference", "docs/reference/*.md", "docs/reference/README.md"),
      section("API", "docs/reference/api/*.md", "docs/reference/api/README.md"),
      section("Project", "docs/!(cheat-sheet|recipes).md", "README.md")
    ]
  }
})
