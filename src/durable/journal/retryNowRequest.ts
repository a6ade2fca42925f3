/**
 * The message that asks a run's worker to end the delays before its next attempts. It is stored like a signal with a
 * reply.
 */
import type { Change, Message, Part } from "./Journal.ts"

/** No definition can declare a signal or a state with an empty name. The payload is the operator's name, as JSON. */
export const retryNowRequest = { kind: "ask", name: "" } as const

export const isRetryNowRequest = ({ kind, name }: Pick<Message, "kind" | "name">): boolean =>
  kind === retryNowRequest.kind && name === retryNowRequest.name

/** With `busy`, the run has a delay, but has just been loaded and is not waiting for it yet. */
export type RetryNowReply = "ended" | "none" | "busy"

export const writeRetryNowReply = (
  { n }: Message,
  seq: number,
  reply: RetryNowReply
): Pick<Change, "parts" | "taken"> => ({
  taken: [n],
  parts: [{ seq, n: 0, state: "", kind: "reply", name: String(n), value: JSON.stringify(reply), undo: false }]
})

export const isRetryNowReply = ({ kind, state }: Part): boolean => kind === "reply" && state === ""
