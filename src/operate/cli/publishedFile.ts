/** File beside a module that contains its published definitions, in its present form or as it was at a Git revision. */
import { execFile } from "node:child_process"
import { existsSync, rmSync } from "node:fs"
import { basename, dirname, extname, join } from "node:path"
import { promisify } from "node:util"
import { Effect, FileSystem, Option, Predicate } from "effect"
import { firstFormat, presentFormat } from "../deploy/PublishedFormat.ts"
import type { Published } from "../deploy/publishedDefinitions.ts"
import { load, type Source } from "./loadModule.ts"
import { graphOf } from "./moduleExports.ts"
import { refusal } from "./userErrors.ts"

/** Returns the path of the published definitions of a module: `order.published.ts` beside `order.ts`. */
export const publishedPath = (file: string): string => {
  const extension = extname(file)
  return join(dirname(file), `${basename(file, extension)}.published${extension}`)
}

/** Returns the definitions of a file; none if the file does not exist. */
export const publishedIn = Effect.fnUntraced(function* (source: Source) {
  return existsSync(source.file) ? definitionsIn(yield* load(source)) : []
})

/**
 * Returns the published definitions of a module at a revision; none if the file did not exist then. If Git cannot read the file, as in a
 * partial clone, the result is `undefined`.
 */
export const publishedAt = Effect.fnUntraced(function* ({ file, timeout }: Source, revision: string) {
  const path = publishedPath(file)
  const [directory, name] = [dirname(path), basename(path)]
  const git = (...args: ReadonlyArray<string>) => Effect.promise(() => run(directory, args))
  const commit = yield* git("rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{commit}`)
  if (Option.isNone(commit)) return yield* refusal.revisionNotFound(revision)
  if (Option.contains(yield* git("ls-tree", commit.value.trim(), "--", name), "")) return []
  const text = yield* git("show", `${commit.value.trim()}:./${name}`)
  return Option.isNone(text) ? undefined : yield* definitionsOf(text.value, { file: path, timeout })
})

/** Returns the definitions that a file would have with a text. */
export const definitionsOf = (text: string, { file, timeout }: Source) => {
  // The imports of the file can be resolved only from its own folder. Node loads a name only once.
  const copy = join(dirname(file), `.${crypto.randomUUID()}.${basename(file)}`)
  return Effect.acquireUseRelease(
    FileSystem.FileSystem.use((fs) =>
      Effect.mapError(fs.writeFileString(copy, text), (cause) => refusal.writeFailed(file, cause))
    ),
    () => Effect.map(load({ file: copy, timeout }), definitionsIn),
    () => Effect.sync(() => rmSync(copy))
  )
}

/** Returns the output of a Git command; none if it fails. */
const run = async (cwd: string, args: ReadonlyArray<string>): Promise<Option.Option<string>> => {
  try {
    return Option.some((await promisify(execFile)("git", args, { cwd, maxBuffer: 100_000_000 })).stdout)
  } catch {
    return Option.none()
  }
}

const definitionsIn = (module: Readonly<Record<string, unknown>>): ReadonlyArray<Published> => {
  /** Returns the entry for a definition in an exported constant of the module. */
  const known = <A>(constant: string, name: string): Readonly<Record<string, A>> =>
    Predicate.hasProperty(module[constant], name) ? (module[constant][name] as Readonly<Record<string, A>>) : {}
  return Object.entries(module).flatMap(([name, value]) =>
    Option.toArray(graphOf(value)).map((graph) => ({
      graph,
      undone: known("undone", name),
      handlers: known("handlers", name),
      kept: known("kept", name),
      compensated: known("compensated", name),
      signalled: known("signalled", name),
      initialized: Object.values(known<string>("initialized", name)),
      format: Predicate.hasProperty(module.formats, name) ? presentFormat : firstFormat,
      className: name
    }))
  )
}
