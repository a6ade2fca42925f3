/**
 * Copies the manual for VitePress. The pages are written for GitHub, where a link may lead to a folder or a source
 * file, so each such target gets a page that shows its code.
 */
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs"
import { dirname, extname, join, posix, sep } from "node:path"
import { fileURLToPath } from "node:url"

export const root: string = fileURLToPath(new URL("../..", import.meta.url))

export const read = (path: string): string => readFileSync(join(root, path), "utf8")

export const findFiles = (...patterns: ReadonlyArray<string>): Array<string> =>
  globSync(patterns, { cwd: root, exclude: ["**/node_modules"] })
    .map((path) => path.replaceAll(sep, "/"))
    .filter((path) => statSync(join(root, path)).isFile())
    .sort()

/** Matches the path in a relative link. It also matches code blocks, so that they can be left alone. */
const linkPattern = /^```.*?^```$|(?<=\]\()(?!https?:)([^)#\s]+)/gms

/** Returns the targets of a page's links, as paths in the repository. */
export const linksOf = (page: string): Array<string> =>
  [...read(page).matchAll(linkPattern)].flatMap(([, link]) => (link ? posix.join(page, "..", link) : []))

/** Returns the file that stands for a path of the repository on the site. */
export const siteFileOf = (path: string): string => {
  if (existsSync(join(root, path, "README.md"))) return posix.join(path, "index.md")
  return /\.(md|png)$/.test(path) ? path.replace(/README\.md$/, "index.md") : `${path.replaceAll(".", "-")}.md`
}

const codePage = (path: string): string => {
  const fence = "````"
  const sections = findFiles(path, `${path}/*`).map((file) => {
    const heading = file === path ? "" : `## ${posix.basename(file)}\n\n`
    return `${heading}${fence}${extname(file).slice(1)}\n${read(file)}${fence}\n`
  })
  return ["---\nsearch: false\nnext: false\n---", `# ${path}`, ...sections].join("\n\n")
}

export const writePages = (folder: string): void => {
  const write = (path: string, content: string): void => {
    const file = join(folder, siteFileOf(path))
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, content)
  }
  const pages = findFiles("README.md", "{docs,examples}/**/*.md")
  for (const page of pages) {
    const relink = (match: string, link: string | undefined): string =>
      link === undefined ? match : `/${siteFileOf(posix.join(page, "..", link))}`
    write(page, read(page).replace(linkPattern, relink))
  }
  for (const path of new Set(pages.flatMap(linksOf))) {
    if (path.endsWith(".png")) cpSync(join(root, path), join(folder, path))
    else if (!path.endsWith(".md") && !pages.includes(`${path}/README.md`)) write(path, codePage(path))
  }
}
