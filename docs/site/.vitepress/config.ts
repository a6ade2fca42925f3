import { defineConfig, type Plugin } from "vitepress"
import { backMatter, chapters, guide } from "../contents.ts"
import { siteFileOf, titleOf } from "../manual.ts"
import { read } from "../repository.ts"
import { miniSearch, searchableText } from "../search.ts"
import { slugify } from "../slugify.ts"
import { codeBlocks, taskLists } from "./markdown.ts"
import { restoreVariantScript } from "./theme/variant.ts"

const icon =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="7" fill="#005f99"/><path d="M6 10h7v6h6v6h7" fill="none" stroke="#fff" stroke-width="3.5" stroke-linecap="round" stroke-linejoin="round"/></svg>'
const iconUrl = `data:image/svg+xml,${encodeURIComponent(icon)}`

/** The theme nests a button in the button of each sidebar group, which confuses screen readers. The outer one is enough. */
const singleSidebarButtons: Plugin = {
  name: "single-sidebar-buttons",
  enforce: "pre",
  transform: (code, id) =>
    id.endsWith("/VPSidebarItem.vue")
      ? code
          .replace(/(?<=class="caret")[^>]*/, "")
          .replace(':role="itemRole"', '$& :aria-expanded="item.items && !collapsed"')
      : undefined
}

/**
 * The theme's label for the search button leaves out the shortcut that the button shows, but voice control needs a name
 * that matches the visible text. As a title, the label names the button only on a phone, where it has no text.
 */
const searchButtonNamedByText: Plugin = {
  name: "search-button-named-by-text",
  enforce: "pre",
  transform: (code, id) =>
    id.endsWith("/VPNavBarSearchButton.vue") ? code.replace(":aria-label=", ":title=") : undefined
}

export default defineConfig({
  title: "Sluice",
  description: JSON.parse(read("package.json")).description,
  srcDir: ".cache/pages",
  head: [
    ["link", { rel: "icon", href: iconUrl }],
    ["script", {}, restoreVariantScript]
  ],
  // The search index is one large chunk, which is loaded on the first search.
  vite: { build: { chunkSizeWarningLimit: 2000 }, plugins: [singleSidebarButtons, searchButtonNamedByText] },
  markdown: {
    anchor: { slugify },
    // Braces are ordinary text on GitHub.
    attrs: { disable: true },
    theme: { light: "github-light-high-contrast", dark: "github-dark-default" },
    config: (markdown) => markdown.use(codeBlocks).use(taskLists)
  },
  themeConfig: {
    logo: { src: iconUrl, alt: "" },
    search: {
      provider: "local",
      options: {
        detailedView: true,
        miniSearch,
        _render: (source, env, markdown) => markdown.render(searchableText(env.relativePath, source), env)
      }
    },
    outline: [2, 3],
    nav: [
      { text: "Overview", link: "/overview" },
      { text: "Guide", link: "/docs/guide/start" },
      { text: "Reference", link: "/docs/reference/" },
      { text: "API", link: "/docs/reference/api/" },
      // With a target, the browser loads the page, which VitePress's router does not know.
      { text: "Playground", link: "/playground/", target: "_self" }
    ],
    sidebar: [...chapters, ...backMatter].map(({ pages, title }) => ({
      text: title,
      items: pages.map((page) => ({ text: titleOf(page), link: `/${siteFileOf(page)}` })),
      collapsed: !guide.some((part) => part.title === title)
    }))
  }
})
