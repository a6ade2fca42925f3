/**
 * The `--codec` flag, with which the CLI reads and writes a journal that is encrypted or compressed. It is a global flag
 * that is applied wherever a journal is opened, so that no command can forget it.
 */
import { Array, Config, Effect, Option, Predicate, Result } from "effect"
import { Flag, GlobalFlag } from "effect/cli"
import { formatErrorLine, readProperty } from "../../core/base/formatErrorLine.ts"
import {
  type Codec,
  type Codecs,
  codecProblems,
  combineCodecs,
  withoutCodec
} from "../../durable/journal/encodedJournal.ts"
import type { Journal } from "../../durable/journal/Journal.ts"
import { withCheckedCodec } from "./checkedCodec.ts"
import { defaultLoadTimeout, loadModule } from "./loadModule.ts"
import { cliErrors, mapToUserError, type UserError } from "./userErrors.ts"

export const CodecFlag = GlobalFlag.Setting("codec")({
  flag: Flag.Path("codec").pipe(
    Flag.withMetavar("module"),
    Flag.withDescription("Module that exports the journal's `codec`. Default: SLUICE_CODEC"),
    Flag.withFallbackConfig(Config.String("SLUICE_CODEC")),
    Flag.withDefault("")
  )
})

export const applyCodecFlag = (journal: Journal): Effect.Effect<Journal, UserError> =>
  Effect.gen(function* () {
    const file = Option.getOrElse(yield* Effect.serviceOption(CodecFlag), () => "")
    if (file === "") return journal
    // A SQLite journal already has a codec if the user's module has made a Layer for the same file.
    return yield* mapToUserError(withCheckedCodec(withoutCodec(journal), yield* loadCodecs(file), file))
  })

const loadCodecs = (file: string): Effect.Effect<Codecs, UserError> =>
  Effect.gen(function* () {
    const exported = yield* loadModule({ file, timeout: defaultLoadTimeout })
    // Node may show the exports of a CommonJS module only as its default export.
    const codecs = Array.ensure(exported.codec ?? readProperty(exported.default, "codec"))
    if (!codecs.every(isCodec) || !Array.isArrayNonEmpty(codecs))
      return yield* cliErrors.loadFailed(
        file,
        "`--codec` needs a module that exports `codec`: an object with the functions `encode` and `decode`, or a list of them"
      )
    const problems = [...codecProblems(codecs), ...roundTripProblems(codecs)]
    return problems.length > 0 ? yield* cliErrors.loadFailed(file, problems.join("\n")) : codecs
  })

const isCodec = (value: unknown): value is Codec =>
  ["encode", "decode"].every((name) => Predicate.isFunction(readProperty(value, name)))

const roundTripProblems = (codecs: Codecs): ReadonlyArray<string> => {
  const { read, write } = combineCodecs(codecs)
  const sample = JSON.stringify({ sample: 1 })
  const result = Result.try(() => read(write(sample)))
  if (Result.isFailure(result)) return [`its \`codec\` cannot encode: ${formatErrorLine(result.failure)}`]
  return result.success === sample
    ? []
    : [
        "its `codec` cannot decode what it has encoded. Both functions must return a string, and in a list, only the last codec may lack a `key`"
      ]
}
