/**
 * Keeps the CLI from writing with a wrong key, by decoding the sample that a workflow's workers have recorded. An
 * application's client is not checked, because during a rotation it may still have only the old key.
 */
import { Console, Effect } from "effect"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import { type Codecs, combineCodecs, encodedJournal } from "../../durable/journal/encodedJournal.ts"
import { CodecNeeded } from "../../durable/journal/encodedText.ts"
import { findByKey } from "../../durable/journal/findByKey.ts"
import type { Journal } from "../../durable/journal/Journal.ts"
import { codecNoteName } from "../../durable/journal/storedNames.ts"
import { canDecodeSample, hasCurrentKey, readSample } from "../../durable/records/codecSample.ts"
import type { JournalEffect } from "../../durable/records/declareRecord.ts"

/** Adds the codecs from `file` to a journal. Dies with `CodecNeeded` rather than write with a wrong key. */
export const withCheckedCodec = (journal: Journal, codecs: Codecs, file: string): JournalEffect<Journal> =>
  Effect.gen(function* () {
    const codec = combineCodecs(codecs)
    const refuse = (workflow: string): Effect.Effect<never> =>
      Effect.die(new CodecNeeded(`The codec of '${file}' cannot read the data of workflow '${workflow}'`))
    // Applications that share a journal may have different keys, so one readable sample is enough to open it.
    const samples = yield* readAllSamples(journal)
    if (samples.length > 0 && !samples.some(({ sample }) => canDecodeSample(codec, sample)))
      yield* refuse(samples[0]!.workflow)

    // The dashboard's requests do not inherit the command's console.
    const console = yield* Console.consoleWith(Effect.succeed)
    const warned = new Set<string>()
    const check = Effect.fnUntraced(function* (workflow: string | undefined) {
      if (workflow === undefined) return
      const sample = yield* readSample(journal, workflow)
      if (sample !== undefined && !canDecodeSample(codec, sample)) return yield* refuse(workflow)
      if (hasCurrentKey(codec, sample) || warned.has(workflow)) return
      warned.add(workflow)
      const warning = `the workers of workflow '${workflow}' have not recorded the key with which '${file}' encodes. They need it in their \`codec\` to read what this command stores`
      console.error(`warning: ${escapeControlChars(warning)}`)
    })
    const encoded = encodedJournal(journal, codecs)
    return {
      ...encoded,
      create: (run) => Effect.andThen(check(run.workflow), encoded.create(run)),
      send: (run, message) => Effect.andThen(check(run.workflow), encoded.send(run, message)),
      revise: (change, from) =>
        Effect.flatMap(findByKey(journal, change.run), (run) =>
          Effect.andThen(check(run?.workflow), encoded.revise(change, from))
        )
    } satisfies Journal
  })

const readAllSamples = Effect.fnUntraced(function* (journal: Journal) {
  const prefix = codecNoteName("")
  const names = yield* journal.shortcuts?.noteNames(prefix) ?? Effect.succeed([])
  const samples: Array<{ readonly workflow: string; readonly sample: string }> = []
  for (const workflow of names.map((name) => name.slice(prefix.length))) {
    const sample = yield* readSample(journal, workflow)
    if (sample !== undefined) samples.push({ workflow, sample })
  }
  return samples
})
