/**
 * Works around Cloudflare's limit of 32 MiB per RPC response, which a run with a very long list can exceed. Long
 * strings are sent as streams, which have no size limit.
 */
import { Record } from "effect"
import { isPlainObject } from "../../../core/graph/jsonDataLoss.ts"

const maxInlineCharacters = 16 * 1024

const mapLeaves = (data: unknown, transform: (leaf: unknown) => unknown): unknown => {
  if (Array.isArray(data)) return data.map((item) => mapLeaves(item, transform))
  if (typeof data !== "object" || data === null || !isPlainObject(data)) return transform(data)
  return Record.map({ ...data }, (property) => mapLeaves(property, transform))
}

export const longStringsToStreams = (data: unknown): unknown =>
  mapLeaves(data, (leaf) =>
    typeof leaf === "string" && leaf.length > maxInlineCharacters ? new Response(leaf).body : leaf
  )

export const streamsToStrings = async (data: unknown): Promise<unknown> => {
  const streams: Array<ReadableStream> = []
  mapLeaves(data, (leaf) => leaf instanceof ReadableStream && streams.push(leaf))
  const strings = await Promise.all(streams.map((stream) => new Response(stream).text()))
  return mapLeaves(data, (leaf) => (leaf instanceof ReadableStream ? strings.shift() : leaf))
}
