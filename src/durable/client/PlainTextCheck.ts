/** Keeps a client without a codec from storing data as plain text, if the workflow's workers encode theirs. */
import { Clock, Effect } from "effect"
import { CodecNeeded } from "../journal/encodedText.ts"
import type { Journal } from "../journal/Journal.ts"
import { Operator } from "../journal/Operator.ts"
import { readSample } from "../records/codecSample.ts"
import type { JournalEffect } from "../records/declareRecord.ts"

/** How long a client trusts that the workers have no codec. A deploy may give them one while the client keeps running. */
const cacheMillis = 10_000

const withheldName = "an operator without the codec"

export class PlainTextCheck {
  private readonly journal: Journal
  private readonly workflow: string
  private readonly isExempt: boolean
  private allowedAt = Number.NEGATIVE_INFINITY

  constructor(journal: Journal, workflow: string, hasWorker: boolean) {
    this.journal = journal
    this.workflow = workflow
    this.isExempt = hasWorker || journal.codec !== undefined || journal.remote !== undefined
  }

  /** Dies with `CodecNeeded` instead of executing `write`, if its data would be stored as plain text. */
  guard<A>(write: JournalEffect<A>): JournalEffect<A> {
    if (this.isExempt) return write
    return Effect.flatMap(this.isAllowed(), (isAllowed) => {
      if (isAllowed) return write
      throw new CodecNeeded(`Workflow '${this.workflow}' encodes its data, but this process would store plain text`)
    })
  }

  /** The operator's name to store. An action such as `cancel` needs no codec, so it proceeds without the real name. */
  get operator(): JournalEffect<string | undefined> {
    return Effect.flatMap(Operator, (name) =>
      name === undefined || this.isExempt
        ? Effect.succeed(name)
        : Effect.map(this.isAllowed(), (isAllowed) => (isAllowed ? name : withheldName))
    )
  }

  private isAllowed(): JournalEffect<boolean> {
    return Effect.flatMap(Clock.currentTimeMillis, (now) => {
      if (Math.abs(now - this.allowedAt) < cacheMillis) return Effect.succeed(true)
      return Effect.map(readSample(this.journal, this.workflow), (sample) => {
        if (sample === undefined) this.allowedAt = now
        return sample === undefined
      })
    })
  }
}
