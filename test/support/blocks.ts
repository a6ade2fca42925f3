/** Extracts the fenced code blocks from Markdown pages and doc comments. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"

/** A fenced code block. `line` is the number of its first line of code. */
export interface Block {
  readonly source: string
  readonly line: number
  readonly info: string
  readonly code: ReadonlyArray<string>
  /**
   * Whether the block is inside `<details>`, where a page shows the other variant of its program (Effect or async
   * functions).
   */
  readonly folded: boolean
}

/** Returns the code blocks of a Markdown string, in order. */
export const blocksOf = (source: string, text: string): ReadonlyArray<Block> =>
  [...text.matchAll(/^```(?<info>[^\n]+)\n(?<code>.*?)^```$/gms)].map(({ groups, index }) => ({
    source,
    line: text.slice(0, index).split("\n").length + 1,
    info: groups!.info!.trim(),
    code: groups!.code!.trimEnd().split("\n"),
    folded: text.lastIndexOf("\n<details", index) > text.lastIndexOf("\n</details>", index)
  }))

/** Returns the code blocks of the README, the manual and the doc comments. */
export const blocksIn = (root: string): ReadonlyArray<Block> => {
  const read = (path: string) => readFileSync(join(root, path), "utf8")
  return [
    ...globSync(["README.md", "docs/**/*.md"], { cwd: root, exclude: ["**/node_modules", "**/dist"] }).flatMap((path) =>
      blocksOf(path, read(path))
    ),
    ...globSync("src/**/*.ts", { cwd: root }).flatMap((path) => blocksOf(path, docComments(read(path))))
  ]
}

/** Blanks out everything except doc comments, so that line numbers are preserved. */
const docComments = (text: string): string => {
  let inside = false
  return text
    .split("\n")
    .map((line) => {
      if (line.trimStart().startsWith("/**")) inside = true
      const comment = inside ? line.replace(/^\s*\* ?/, "") : ""
      if (line.includes("*/")) inside = false
      return comment
    })
    .join("\n")
}

const hasImports = ({ code }: Block): boolean => code.some((text) => text.startsWith("import "))

/** Returns the file name that a block declares in its first line, as in `// leave.ts`. */
export const nameOf = ({ code }: Block): string | undefined => /^\/\/ (\S+\.ts)$/.exec(code[0] ?? "")?.[1]

/** Names in the braces of an import. */
const namesIn = (text: string): ReadonlyArray<string> => /^import \{ (.*) \} from /.exec(text)?.[1]?.split(", ") ?? []

/** Removes the already imported names from an import line. */
const withoutNames = (text: string, known: ReadonlyArray<string>): string => {
  const names = namesIn(text)
  const others = names.filter((name) => !known.includes(name))
  return others.length === names.length ? text : text.replace(names.join(", "), others.join(", "))
}

/** Whether a line imports from a file of the same page. */
const importsFile = (text: string, name: string | undefined): boolean =>
  name !== undefined && / from "(?:\.\.?\/)+(.+)"$/.exec(text)?.[1] === name

/**
 * Returns the earlier blocks that a block depends on, in page order. A block without imports continues the last valid
 * block that has imports. A block that imports files of its page depends on the latest blocks with those file names.
 * Blocks inside `<details>` are visible only to other such blocks.
 */
const contextOf = (block: Block, all: ReadonlyArray<Block>): ReadonlyArray<Block> => {
  const before = all.filter(
    ({ folded, info, line, source }) =>
      source === block.source && info === "ts" && line < block.line && (block.folded || !folded)
  )
  const direct = hasImports(block)
    ? block.code.flatMap((text) => before.findLast((other) => importsFile(text, nameOf(other))) ?? [])
    : before.filter(hasImports).slice(-1)
  return [...new Set(direct.flatMap((other) => [...contextOf(other, all), other]))].sort((a, b) => a.line - b.line)
}

/**
 * Joins a block and the blocks that it depends on into one source file, in which each line keeps its line number from
 * the page.
 */
export const fileOf = (block: Block, all: ReadonlyArray<Block>): string => {
  const parts = [...contextOf(block, all), block]
  const lines: Array<string> = []
  for (const part of parts) {
    const known = lines.flatMap(namesIn)
    const isRepeated = (text: string) => text.startsWith("import * ") && lines.includes(text)
    lines.push(
      ...Array.from({ length: part.line - 1 - lines.length }, () => ""),
      ...part.code.map((text) =>
        isRepeated(text) || parts.some((other) => importsFile(text, nameOf(other))) ? "" : withoutNames(text, known)
      )
    )
  }
  return `${lines.join("\n")}\nexport {}\n`
}
