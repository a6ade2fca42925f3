/**
 * Tunes the search for whole questions as well as keywords. VitePress sends the functions in `miniSearch` to the browser
 * as source code, so they cannot use anything outside of themselves. `test/examples/searchQuestions.ts` has the
 * questions that test the search.
 */

/** What readers search for, but the section says too rarely to rank first. The keys are headings of the manual. */
export const synonyms: Readonly<Record<string, string>> = {
  "# Changelog": "upgrade, upgrading, release notes",
  "# Diagrams and timelines": "visualize",
  "# Monitoring": "monitor in production",
  "# Retries and timeouts": "retry, retry a failed step, try again",
  "# Sagas: undo finished steps": "refund, refund a payment, refund a customer, roll back, undo",
  "# What happens in a crash": "crash, crash recovery, survive a crash",
  "## Branches are fibers": "interrupt losing branches",
  "## Loops": "write a loop",
  "## Polls": "poll an external job"
}

/**
 * Prepares a page for the index. Terms in ⟦brackets⟧ count like headings: the words that a page defines in bold, other
 * libraries' names in the first column of a table, and methods as the manual calls them.
 */
export const searchableText = (page: string, markdown: string): string => {
  if (/^search: false$/m.test(markdown)) return ""
  const text = markdown
    // Signatures and imports repeat the same names hundreds of times.
    .replace(/^```ts signature.*?^```$|^import [^\n]*|^<p class="playground-link"[^\n]*/gms, "")
    .replace(/\*\*(\w[\w -]{0,24})\*\*/g, "⟦$1⟧")
    .replace(/^#+ .*$/gm, (heading) => (heading in synonyms ? `${heading}\n\n⟦${synonyms[heading]}⟧` : heading))
    .replace(/^### Runs\.(\w+)$/gm, "$&\n\n⟦orders.$1⟧")
    .replace(/^### (?:Builder|Definition|Split|Task)\.(\w+)$/gm, "$&\n\n⟦.$1⟧")
  return page.includes("coming-from/") ? text.replace(/^\| ([\w`][^|\n]*) \|/gm, "| ⟦$1⟧ |") : text
}

const extractField = (section: Readonly<Record<string, string>>, field: string): string =>
  field === "terms" ? (section.text!.match(/⟦.*?⟧/g) ?? []).join(" ") : section[field]!

/**
 * Splits a field, or else a query, into words. It drops the words that every question has, and strips endings, so that
 * "retries" finds "retry". Pairs of words favour a phrase such as "continue as new", but would bloat the index of the text.
 */
const tokenize = (text: string, field?: string): Array<string> => {
  const stopWords =
    /^(.?|about|an|and|are|as|at|be|by|can|could|do|does|for|from|has|have|how|if|in|into|is|it|its|me|my|of|one|or|our|should|so|some|something|than|that|the|their|there|things?|this|to|we|what|when|where|which|why|will|with|would|you|your|quot|lt|gt|amp)$/
  const stem = (word: string): string =>
    word
      .replace(/(?<=..)ie[sd]$/, "y")
      .replace(/(?<=..[^su])s$/, "")
      .replace(/(?<=.{4})(ing|ed|ly|ion)$/, "")
      .replace(/(?<=.{4})e$/, "")
      .replace(/(?<=..)([lnpt])\1$/, "$1")
  const wordsIn = (phrase: string): Array<string> =>
    phrase
      .toLowerCase()
      .split(/[^\p{L}\p{N}]+/u)
      .filter((word) => !stopWords.test(word))
      .map(stem)

  const words = wordsIn(text)
  if (field === "text" || field === "titles") return words
  const parts = wordsIn(text.replace(/(?<=[a-z])(?=[A-Z])/g, " "))
  // The first underscore keeps a single word from matching a pair as its prefix.
  const pairs = parts.slice(1).map((part, index) => `_${parts[index]}_${part}`)
  const methods = text.match(/(?<=^|⟦)\.\w+/g) ?? []
  return [...pairs, ...methods, ...words]
}

/** Prefers the pages that teach to those that list details. */
const boostDocument = (id: string, term: string): number => {
  // The changelog's steps mention every feature, but its introduction is what a reader who upgrades looks for.
  if (/#(changelog|how-to-upgrade)$/.test(id)) return 1.7
  if (
    /\/(architecture|benchmarks|compile-time-checks|changelog|contributing|formats|rare-cases|releasing)\.html/i.test(
      id
    )
  )
    return 0.2
  if (/\/examples\/|\/cano\.html|#next$/.test(id)) return 0.5
  if (id.includes("/docs/guide/")) return 2
  if (/\/docs\/(coming-from|production)\//.test(id)) return 1.7
  if (!id.includes("/reference/api/")) return 1
  const isMethod = /^(\.|_order_)/.test(term)
  return isMethod ? 2 : 0.6
}

export const miniSearch = {
  options: { fields: ["title", "titles", "terms", "text"], extractField, tokenize },
  searchOptions: {
    boost: { title: 2, titles: 0.5, terms: 2, text: 2 },
    boostDocument,
    // Nearly every question is about one of these.
    boostTerm: (term: string): number =>
      /(^|_)(get|machin|make|run|sluic|stat|step|use|workflow)(_|$)/.test(term) ? 0.4 : 1,
    // Only the last word can be unfinished, and in a short word, one wrong letter makes another word.
    prefix: (_term: string, index: number, terms: ReadonlyArray<string>): boolean => index === terms.length - 1,
    fuzzy: (term: string): number | false => /^[a-z]{6}/.test(term) && 1
  }
}
