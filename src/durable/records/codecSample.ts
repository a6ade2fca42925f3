/**
 * Records whether a workflow's workers have a codec, so that a process without it stores no plain text among encrypted
 * data. The record is a known string, encoded, with which the CLI can also test its key.
 *
 * The latest worker decides, and a worker is never refused. Otherwise nobody could rotate a key or remove a codec.
 */
import { Effect } from "effect"
import { isEncoded } from "../journal/encodedText.ts"
import type { CombinedCodec, Journal } from "../journal/Journal.ts"
import { codecNoteName } from "../journal/storedNames.ts"
import type { JournalEffect } from "./declareRecord.ts"

/** Journals contain this string, so it must not change. */
const sampleText = '"a sample"'

/** Returns `undefined` if the latest worker had no codec, or has recorded nothing. */
export const readSample = (journal: Journal, workflow: string): JournalEffect<string | undefined> =>
  Effect.map(journal.note(codecNoteName(workflow)), (note) =>
    note !== undefined && isEncoded(note) ? note : undefined
  )

/** A cipher without authentication does not throw for a wrong key, so this compares the result. */
export const canDecodeSample = (codec: CombinedCodec, sample: string): boolean => codec.read(sample) === sampleText

/** Whether the sample has the key with which `codec` encodes, and not just one with which it decodes. */
export const hasCurrentKey = (codec: CombinedCodec, sample: string | undefined): boolean =>
  sample !== undefined && canDecodeSample(codec, sample) && sample.startsWith(codec.prefix)

/** Writes only if the codec has changed, because some platforms bill for each write. */
export const recordCodec = (journal: Journal, workflow: string): JournalEffect<unknown> =>
  Effect.flatMap(readSample(journal, workflow), (sample): JournalEffect<unknown> => {
    const { codec } = journal
    const isCurrent = codec === undefined ? sample === undefined : hasCurrentKey(codec, sample)
    return isCurrent ? Effect.void : journal.note(codecNoteName(workflow), codec?.write(sampleText) ?? "none")
  })
