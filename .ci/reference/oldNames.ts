/** Writes the page that lists deprecated names with their replacements. */
import ts from "typescript59"
import { entries, oldNames } from "../entries.ts"
import { replacementOf } from "./comments.ts"
import { exportsOf, namespacesIn } from "./modules.ts"
import { namespaces } from "./outline.ts"
import { checker, sourceFileOf } from "./program.ts"

interface OldName {
  readonly name: string
  readonly replacement: string
}

const findOldNames = (): ReadonlyArray<OldName> => {
  // An inherited member is listed only for the first interface that has it.
  const seen = new Set<ts.Node>()
  const oldMembers = (owner: string, symbol: ts.Symbol): ReadonlyArray<OldName> =>
    checker
      .getDeclaredTypeOfSymbol(symbol)
      .getProperties()
      .flatMap((member) => {
        const replacement = replacementOf(member)
        if (replacement === undefined || seen.has(member.declarations![0]!)) return []
        seen.add(member.declarations![0]!)
        return { name: `${owner}.${member.name}`, replacement }
      })
  const oldExports = (prefix: string, source: ts.Node): ReadonlyArray<OldName> =>
    exportsOf(source).flatMap(({ name, replacement, symbol }) => {
      if (replacement !== undefined) return { name: prefix + name, replacement }
      return symbol.flags & ts.SymbolFlags.Interface ? oldMembers(prefix + name, symbol) : []
    })
  return [
    ...Object.entries(oldNames).map(([name, replacement]) => ({
      name: `"${name}"`,
      replacement: `\`"${replacement}"\``
    })),
    ...Object.entries(entries).flatMap(([specifier, path]) => [
      ...oldExports(specifier in namespaces ? `${namespaces[specifier]}.` : "", sourceFileOf(path)),
      ...namespacesIn(sourceFileOf(path)).flatMap(({ declaration, name }) => oldExports(`${name}.`, declaration))
    ])
  ]
}

/** Whether a deprecated type has merely moved to `sluice/types` under the same name. */
const isMoved = ({ name, replacement }: OldName): boolean =>
  replacement === `\`import type { ${name.split(".").at(-1)} } from "sluice/types"\``

export const oldNamesPage = (): string =>
  [
    "# Old names",
    "These work as they did, in every later release too. Editors mark them as deprecated. [Upgrading](../../upgrading.md#deprecated-names) says\nwhere a replacement behaves differently.",
    [
      "| old name | new name |",
      "| --- | --- |",
      '| Types of a module, such as `Scheduler.Trigger` | `import type { Trigger } from "sluice/types"` |',
      ...findOldNames()
        .filter((item) => !isMoved(item))
        .map(({ name, replacement }) => `| \`${name}\` | ${replacement} |`)
    ].join("\n"),
    ""
  ].join("\n\n")
