/**
 * Draws two SVG images of a run from its events: a timeline, and the workflow's diagram with the run's path
 * highlighted.
 */
import { join } from "node:path"
import { Data, Effect, FileSystem, type PlatformError } from "effect"
import * as Diagram from "sluice/diagram"
import * as Timeline from "sluice/timeline"
import type { RunEvent } from "sluice/types"
import { adExchange } from "./handlers.ts"

/** The output folder or an image in it could not be written. */
export class NoPictures extends Data.TaggedError("NoPictures")<{ readonly folder: string; readonly reason: string }> {
  override get message(): string {
    return `No pictures can be written to ${this.folder}: ${this.reason}`
  }
}

const mapWriteError = <A, R>(effect: Effect.Effect<A, PlatformError.PlatformError, R>, folder: string) =>
  Effect.mapError(effect, ({ message }) => new NoPictures({ folder, reason: message }))

export const makeFolder = Effect.fnUntraced(function* (folder: string) {
  const { makeDirectory } = yield* FileSystem.FileSystem
  yield* makeDirectory(folder, { recursive: true })
}, mapWriteError)

export const writePictures = Effect.fnUntraced(function* (folder: string, name: string, run: ReadonlyArray<RunEvent>) {
  const { writeFileString } = yield* FileSystem.FileSystem
  const write = (kind: string, svg: string) =>
    mapWriteError(writeFileString(join(folder, `${name}.${kind}.svg`), svg), folder)
  yield* write("timeline", Timeline.svg(run))
  yield* write("diagram", yield* Diagram.svg(adExchange, { run }))
})
