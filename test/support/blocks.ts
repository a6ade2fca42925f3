/** Blocks of code in pages and doc comments. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"

/** The lines of a fenced block, with the number of the first. */
export interface Block {
  readonly source: string
  readonly line: number
  readonly info: string
  readonly code: ReadonlyArray<string>
  /** Whether the block is within `<details>`. A fold has the other form of a page's program. */
  readonly folded: boolean
}

/** The blocks of a text, in their order. */
export const blocksOf = (source: string, text: string): ReadonlyArray<Block> =>
  [...text.matchAll(/^```(?<info>[^\n]+)\n(?<code>.*?)^```$/gms)].map(({ groups, index }) => ({
    source,
    line: text.slice(0, index).split("\n").length + 1,
    info: groups!.info!.trim(),
    code: groups!.code!.trimEnd().split("\n"),
    folded: text.lastIndexOf("\n<details", index) > text.lastIndexOf("\n</details>", index)
  }))

/** The folder of the pages that `npm run reference` writes. */
const generated = "docs/reference/api/"

/** The blocks of the README, the pages and the doc comments. Those of generated pages are copies. */
export const blocksIn = (root: string): ReadonlyArray<Block> => {
  const read = (path: string) => readFileSync(join(root, path), "utf8")
  return [
    ...globSync(["README.md", "docs/**/*.md"], { cwd: root, exclude: ["**/node_modules"] })
      .filter((path) => !path.startsWith(generated))
      .flatMap((path) => blocksOf(path, read(path))),
    ...globSync("src/**/*.ts", { cwd: root }).flatMap((path) => blocksOf(path, docComments(read(path))))
  ]
}

/** A text in which everything but doc comments is blank, so that line numbers stay what they are. */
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

/** The name of the file that a block is: `// leave.ts` as its first line. */
export const nameOf = ({ code }: Block): string | undefined => /^\/\/ (\S+\.ts)$/.exec(code[0] ?? "")?.[1]

/** Names in the braces of an import. */
const namesIn = (text: string): ReadonlyArray<string> => /^import \{ (.*) \} from /.exec(text)?.[1]?.split(", ") ?? []

/** A line without the names that the file before it imports. */
const withoutNames = (text: string, known: ReadonlyArray<string>): string => {
  const names = namesIn(text)
  const others = names.filter((name) => !known.includes(name))
  return others.length === names.length ? text : text.replace(names.join(", "), others.join(", "))
}

/** Whether a line imports from a file of the same page. */
const importsFile = (text: string, name: string | undefined): boolean =>
  name !== undefined && / from "(?:\.\.?\/)+(.+)"$/.exec(text)?.[1] === name

/**
 * The blocks that a block continues, the earliest first. A block without imports continues the last correct block before it that has some;
 * one that imports files continues the last blocks that are these files. Only a fold sees the blocks of folds.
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

/** The text of a file for a block and those that it continues, in which each line has its own number. */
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
