/** Writes the manual for language models: an index in `llms.txt`, each page as Markdown, and all of them in `llms-full.txt`. */
import { cpSync } from "node:fs"
import { join } from "node:path"
import { allPages, backMatter, type Chapter, chapters } from "./contents.ts"
import { readPage, readWithLinks, siteFileOf, titleOf } from "./manual.ts"
import { read, root } from "./repository.ts"
import { writeFile } from "./writeFile.ts"

/** Returns the first sentence of a page, if the page begins with one. */
const summaryOf = (page: string): string | undefined => {
  const paragraph = readPage(page)
    .split("\n\n")[1]!
    .replaceAll("\n", " ")
    .replace(/\[([^\]]+)\]\([^)]+\)/g, "$1")
  return /^(?!```)[\w"`].*?\.(?= |$)/.exec(paragraph)?.[0]
}

export const writeLlmsFiles = (folder: string, base: string): void => {
  const urlOf = (path: string): string =>
    base + (/\.(md|png)$/.test(path) ? path : siteFileOf(path).replace(/md$/, "html"))
  const list = ({ pages, title }: Chapter): string => {
    const items = pages.map((page) =>
      [`- [${titleOf(page)}](${urlOf(page)})`, summaryOf(page)].filter(Boolean).join(": ")
    )
    return `## ${title}\n\n${items.join("\n")}\n`
  }
  const index = [
    `# Sluice\n\n> ${JSON.parse(read("package.json")).description}\n`,
    `Read the [cheat sheet](${urlOf("docs/cheat-sheet.md")}) before you write a workflow. The [overview](${urlOf("README.md")}) states the limits. [llms-full.txt](${base}llms-full.txt) has all pages but the optional ones.\n`,
    ...chapters.map(list),
    list({ title: "Optional", pages: backMatter.flatMap(({ pages }) => pages) })
  ]
  const full = ["README.md", ...chapters.flatMap(({ pages }) => pages)].map(
    (page) => `<!-- ${urlOf(page)} -->\n\n${readWithLinks(page, urlOf)}`
  )

  writeFile(join(folder, "llms.txt"), index.join("\n"))
  writeFile(join(folder, "llms-full.txt"), full.join("\n"))
  for (const page of allPages) writeFile(join(folder, page), readWithLinks(page, urlOf))
  cpSync(join(root, "docs/pictures"), join(folder, "docs/pictures"), { recursive: true })
}
