import { Context } from "effect"
import type { CombinedCodec } from "../../journal/Journal.ts"

/**
 * The codec for the table `sluice_once`, which is that of the durable run's journal. It is in the context, so that the
 * runs in memory that its handlers start use it too.
 */
export const OnceCodec: Context.Reference<CombinedCodec | undefined> = Context.Reference<CombinedCodec | undefined>(
  "sluice/OnceCodec",
  { defaultValue: () => undefined }
)
