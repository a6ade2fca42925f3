/**
 * Turns "With Effect" folds into tabs. On GitHub, a fold follows a whole program, or ends a page of the guide. On the
 * site, each of its files moves up beside the file of the same name, so that the text between the files suits both
 * versions. A block without a file name goes beside the last block before the fold.
 */

/** Matches a fold, a code block or a paragraph. */
const partPattern = /^<details>.*?^<\/details>$|^```\w.*?^```$|^(?:[^\n]+\n)*?[^\n]+(?=\n\n|\n```|\n?(?!.))/gms

const partsOf = (markdown: string): Array<string> => Array.from(markdown.matchAll(partPattern), ([part]) => part)

const isCode = (part: string): boolean => part.startsWith("```ts")

const fileNameOf = (part: string): string | undefined => /^```ts\n\/\/ (\S+\.ts)\n/.exec(part)?.[1]

/** An introduction such as "Pass the migration to `open`:" would be wrong above the Effect version. */
const introducesAsyncCode = (part: string): boolean => /`(open|orders\.\w+)`.*:$/s.test(part)

const div = (attributes: string, ...parts: ReadonlyArray<string>): string =>
  [`<div ${attributes}>`, ...parts, "</div>"].join("\n\n")

const tabs = (id: string, asyncParts: ReadonlyArray<string>, effectParts: ReadonlyArray<string>): string => {
  const panel = (variant: string, parts: ReadonlyArray<string>): string =>
    div(
      `id="${id}-${variant}" role="tabpanel" aria-labelledby="${id}-${variant}-tab" data-variant="${variant}"`,
      ...parts
    )
  return div(
    'class="variants"',
    `<VariantTabs group="${id}" />`,
    panel("async", asyncParts),
    panel("effect", effectParts)
  )
}

export const foldsToTabs = (markdown: string): string => {
  if (!markdown.includes("\n<details>")) return markdown
  const parts: Array<string> = []
  const effectPartsByIndex = new Map<number, ReadonlyArray<string>>()

  const counterpartOf = (code: string): number => {
    const name = fileNameOf(code)
    return parts.findLastIndex((part) => (name === undefined ? isCode(part) : fileNameOf(part) === name))
  }

  const addFold = (folded: ReadonlyArray<string>): void => {
    const blocks = folded.filter(isCode)
    // A fold that replaces nothing is an addition, which everybody sees. It belongs above the links to other pages.
    if (blocks.every((code) => counterpartOf(code) === -1)) {
      const links = parts.indexOf("## Next")
      parts.splice(links === -1 ? parts.length : links, 0, "**With Effect**", ...folded)
      return
    }
    for (const [position, part] of folded.entries()) {
      // A paragraph stays with the block that follows it, or else with the last one.
      const counterpart = counterpartOf(folded.slice(position).find(isCode) ?? blocks.at(-1)!)
      const index = counterpart === -1 ? parts.findLastIndex(isCode) : counterpart
      effectPartsByIndex.set(index, [...(effectPartsByIndex.get(index) ?? []), part])
    }
  }

  for (const part of partsOf(markdown)) {
    const fold = /^<details>\n<summary>With Effect<\/summary>(.*)<\/details>$/s.exec(part)?.[1]
    if (fold === undefined) parts.push(part)
    else addFold(partsOf(fold))
  }
  for (const [index, effectParts] of effectPartsByIndex) {
    const introduction = introducesAsyncCode(parts[index - 1]!) ? parts.splice(index - 1, 1, "") : []
    parts[index] = tabs(`code-${index}`, [...introduction, parts[index]!], effectParts)
  }
  return `${parts.join("\n\n")}\n`
}
