/** Reads the manual's pages and their links from the repository. */
import { existsSync, globSync, readFileSync, statSync } from "node:fs"
import { join, posix, sep } from "node:path"
import { fileURLToPath } from "node:url"

export const root: string = fileURLToPath(new URL("../..", import.meta.url))

export const read = (path: string): string => readFileSync(join(root, path), "utf8")

export const findFiles = (...patterns: ReadonlyArray<string>): Array<string> =>
  globSync(patterns, { cwd: root, exclude: ["**/node_modules", "docs/site"] })
    .map((path) => path.replaceAll(sep, "/"))
    .filter((path) => statSync(join(root, path)).isFile())
    .sort()

export const titleOf = (page: string): string => /^# (.+)/m.exec(read(page))![1]!.replaceAll("`", "")

/** Matches the path in a relative link. It also matches code blocks, so that they can be left alone. */
const linkPattern = /^```.*?^```$|(?<=\]\()(?!https?:)([^)#\s]+)/gms

/** Returns the targets of a page's links from `heading` on, as paths in the repository. */
export const linksOf = (page: string, heading = ""): Array<string> => {
  const text = read(page)
  return [...text.slice(text.indexOf(heading)).matchAll(linkPattern)].flatMap(([, link]) =>
    link ? posix.join(page, "..", link) : []
  )
}

/** Reads a page, and replaces the target of each link. `urlOf` receives a path in the repository. */
export const readWithLinks = (page: string, urlOf: (path: string) => string): string =>
  read(page).replace(linkPattern, (match, link: string | undefined) =>
    link === undefined ? match : urlOf(posix.join(page, "..", link))
  )

/** Returns the file that stands for a path of the repository on the site. */
export const siteFileOf = (path: string): string => {
  if (path === "README.md") return "overview.md"
  if (existsSync(join(root, path, "README.md"))) return posix.join(path, "index.md")
  return /\.(md|png)$/.test(path) ? path.replace(/README\.md$/, "index.md") : `${path.replaceAll(".", "-")}.md`
}
