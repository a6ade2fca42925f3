/**
 * The changelog's steps that the programs of the last release need. Only a break that the changelog lists may be applied
 * here. Empty the list after you have taken a new snapshot.
 */
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"

interface UpgradeStep {
  /** The step's heading in CHANGELOG.md. */
  readonly heading: string
  /** A glob pattern within the snapshot. */
  readonly files: string
  readonly before: RegExp
  readonly after: string
}

export const upgradeSteps: ReadonlyArray<UpgradeStep> = []

export const applyUpgradeSteps = (project: string): void => {
  for (const { after, before, files } of upgradeSteps)
    for (const file of globSync(files, { cwd: project }).map((file) => join(project, file)))
      writeFileSync(file, readFileSync(file, "utf8").replace(before, after))
}
