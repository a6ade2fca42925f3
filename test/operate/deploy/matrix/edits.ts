/** Writes a deploy as a few edits of an application's source. */
import { oldPublishedFile } from "./Deploy.ts"

/** Replaces every occurrence of `from`. An empty `from` appends. */
export type Edit = readonly [from: string, to: string]
export type Edits = ReadonlyArray<Edit>
export type NamedEdits = readonly [name: string, ...Edits]
export type SourceChange = readonly [name: string, before: string, after: string]

export const edit = (source: string, ...edits: Edits): string =>
  edits.reduce((code, [from, to]) => {
    if (!code.includes(from)) throw new Error(`The source does not contain ${from}`)
    return from === "" ? `${code}\n${to}` : code.replaceAll(from, () => to)
  }, source)

export const changesOf = (source: string, list: ReadonlyArray<NamedEdits>): ReadonlyArray<SourceChange> =>
  list.map(([name, ...edits]) => [name, source, edit(source, ...edits)])

/** Raises the version, and adds a migration with these cases. */
export const migrate = (cases: string): Edits => [
  ["version: 1", "version: 2"],
  [
    "",
    `import { Order1 } from "${oldPublishedFile}"\nexport const fromV1 = Durable.migrate(Order1, Order, { ${cases} })`
  ]
]

export const remind = (when: string, what = "remind"): string =>
  `.remind("${what}", ${when}, (c) => Effect.as(work("${what}", c), c.stay()))`

export const waitIn = (state: string, handlers: string): string => `Order.wait("${state}", { ${handlers} })`
