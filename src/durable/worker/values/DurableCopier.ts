/**
 * Copies the values of one store key of a durable run. A value is encoded and decoded on its way in, so that user code
 * sees the same value whether or not the run was restarted.
 */
import { Result } from "effect"
import { tryOr } from "../../../core/base/tryOr.ts"
import {
  freezeCopy,
  freezeDecoded,
  hasInstances,
  readFrozen,
  type SameInstance
} from "../../../core/graph/frozenValues.ts"
import type { ValueCopier } from "../../../core/graph/storeValues.ts"
import type { ValueCodec } from "../../encoding/codecs.ts"
import { readBack, writeItems } from "../../encoding/lists/itemCodec.ts"

/**
 * Only its schema can copy an instance of a class such as `URL`, and only its JSON shows whether it has changed. So we
 * first assume that it has not, which keeps the identity of its row, and then compare the JSON.
 */
const assumeUnchanged: SameInstance = () => true

export class DurableCopier implements ValueCopier {
  private readonly codec: ValueCodec
  private readonly rejectIfHuge: (value: unknown) => void

  constructor(codec: ValueCodec, rejectIfHuge: (value: unknown) => void) {
    this.codec = codec
    this.rejectIfHuge = rejectIfHuge
  }

  /** A value that cannot be encoded is accepted, because the function may still complete or replace it before the write. */
  keep(value: unknown): unknown {
    this.rejectIfHuge(value)
    const decoded = Result.try(() => readBack(this.codec, value))
    if (Result.isFailure(decoded)) return freezeCopy(value)
    const stored = freezeDecoded(decoded.success, value, assumeUnchanged)
    return !hasInstances(stored) || this.haveSameJson(stored, decoded.success)
      ? stored
      : freezeDecoded(decoded.success, value, Object.is)
  }

  read(stored: unknown): unknown {
    if (!hasInstances(stored)) return readFrozen(stored)
    const decoded = Result.getOrElse(
      Result.try(() => readBack(this.codec, stored)),
      () => stored
    )
    const copy = readFrozen(stored, decoded, assumeUnchanged)
    return this.haveSameJson(copy, stored) ? copy : readFrozen(stored, decoded)
  }

  private haveSameJson(a: unknown, b: unknown): boolean {
    const encode = (value: unknown) =>
      Array.isArray(value) ? writeItems(this.codec, value, this.codec.encodeLenient) : this.codec.encodeLenient(value)
    return tryOr(() => encode(a) === encode(b), false)
  }
}
