/** Reads the manual's pages and their links. */
import { existsSync } from "node:fs"
import { join, posix } from "node:path"
import { apiPages, toApiLink } from "./apiPages.ts"
import { read, root } from "./repository.ts"

export const readPage = (page: string): string => apiPages.get(page) ?? read(page)

export const titleOf = (page: string): string => /^# (.+)/m.exec(readPage(page))![1]!.replaceAll("`", "")

/** Matches the target of a relative link. It also matches code blocks, so that they can be left alone. */
const linkPattern = /^```.*?^```$|(?<=\]\()(?!https?:|#)([^)\s]+)/gms

/** Splits a link into a path in the repository, and its fragment with the `#`. */
const resolveLink = (page: string, link: string): { readonly path: string; readonly fragment: string } => {
  const [path, fragment = ""] = toApiLink(posix.join(page, "..", link)).split(/(?=#)/)
  return { path: path!, fragment }
}

/** Returns the targets of a page's links from `heading` on, as paths in the repository. */
export const linksOf = (page: string, heading = ""): Array<string> => {
  const text = readPage(page)
  return [...text.slice(text.indexOf(heading)).matchAll(linkPattern)].flatMap(([, link]) =>
    link ? resolveLink(page, link).path : []
  )
}

/** Reads a page, and replaces the target of each link. `urlOf` receives a path in the repository. */
export const readWithLinks = (page: string, urlOf: (path: string) => string): string =>
  readPage(page).replace(linkPattern, (match, link: string | undefined) => {
    if (link === undefined) return match
    const { fragment, path } = resolveLink(page, link)
    return urlOf(path) + fragment
  })

/** Returns the file that stands for a path of the repository on the site. */
export const siteFileOf = (path: string): string => {
  if (path === "README.md") return "overview.md"
  if (existsSync(join(root, path, "README.md"))) return posix.join(path, "index.md")
  return /\.(md|png)$/.test(path) ? path.replace(/README\.md$/, "index.md") : `${path.replaceAll(".", "-")}.md`
}
