/**
 * Adds the API pages to the site. They are generated from the doc comments, and are not in the repository. So that its
 * links also work on GitHub and in the package, the manual links to a declaration's source, as in
 * `src/durable/index.ts#start`. On the site, such a link leads to the declaration's section.
 */
import { readReference } from "../../.ci/reference/index.ts"

const folder = "docs/reference/api"

const { links, pages } = readReference()

export const apiIndex: string = `${folder}/README.md`

/** The text of each page, by the path that the page would have in the repository. */
export const apiPages: ReadonlyMap<string, string> = new Map(pages.map(({ file, text }) => [`${folder}/${file}`, text]))

/** Replaces a link to an entry point or a public declaration with a link to its API page. Other links stay as they are. */
export const toApiLink = (link: string): string => (links.has(link) ? `${folder}/${links.get(link)}` : link)
