/** Answers above the 32 MiB of one call, such as a run with a full list. Their long texts travel as streams, which have no such limit. */
import { Record } from "effect"
import { isPlainObject } from "../../../core/graph/jsonDataLoss.ts"

/** In characters. */
const longText = 16 * 1024

const mapLeaves = (data: unknown, change: (leaf: unknown) => unknown): unknown => {
  if (Array.isArray(data)) return data.map((item) => mapLeaves(item, change))
  if (typeof data !== "object" || data === null || !isPlainObject(data)) return change(data)
  return Record.map({ ...data }, (part) => mapLeaves(part, change))
}

export const withStreams = (data: unknown): unknown =>
  mapLeaves(data, (leaf) => (typeof leaf === "string" && leaf.length > longText ? new Response(leaf).body : leaf))

export const withTexts = async (data: unknown): Promise<unknown> => {
  const streams: Array<ReadableStream> = []
  mapLeaves(data, (leaf) => leaf instanceof ReadableStream && streams.push(leaf))
  const texts = await Promise.all(streams.map((stream) => new Response(stream).text()))
  return mapLeaves(data, (leaf) => (leaf instanceof ReadableStream ? texts.shift() : leaf))
}
