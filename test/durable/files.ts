/** Temporary files for journals. Their folders are deleted when the scope closes. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect } from "effect"

export const newFolder = Effect.acquireRelease(
  Effect.sync(() => mkdtempSync(join(tmpdir(), "sluice-journal-"))),
  (folder) => Effect.sync(() => rmSync(folder, { recursive: true }))
)

/** The path of a database file in a new temporary folder. */
export const newFile = Effect.map(newFolder, (folder) => join(folder, "runs.db"))
