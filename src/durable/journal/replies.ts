/**
 * Keys under which journals store replies. A state may answer any number of requests, so its replies are not stored with its visit. They
 * are parts that sort after all visits, under the numbers of their messages. Earlier releases find them there, too: they search all parts by name.
 */
import type { Part, PartKey } from "./Journal.ts"

/** Number of replies with the same `seq`. Both numbers of a key have 31 bits. */
export const repliesPerSeq = 2 ** 31

/** Smallest `seq` of a reply. It is above the numbers of all visits, and leaves room for each safe integer as the number of a message. */
export const firstReplySeq = 2 ** 31 - 2 ** 23

/** Key after all parts of visits, and before all signals that are set aside and all replies. */
export const afterVisits: PartKey = { seq: firstReplySeq - 2 ** 23, n: 0 }

/** Returns a part as it is stored. A reply has the number of its visit as its `life`, so that it is deleted with that visit. */
export const stored = (part: Part): Part => {
  if (part.kind !== "reply" || part.seq >= firstReplySeq) return part
  const message = Number(part.name)
  const key = { seq: firstReplySeq + Math.floor(message / repliesPerSeq), n: message % repliesPerSeq }
  return { ...part, ...key, life: String(part.seq) }
}

/** Returns the number of the visit that a stored reply belongs to. */
export const visitOfReply = ({ life }: Part): number => Number(life)
