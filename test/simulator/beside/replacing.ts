/** Sources with a fault, to show that a judge can fail. */
import { cpSync, renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { root } from "./OtherBuild.ts"

/** Writes a library in which the exports of `code` replace those of `sluice/durable`. The code has the originals as `Durable`. */
export const replacing =
  (code: string) =>
  (folder: string): void => {
    for (const path of ["src", "package.json"]) cpSync(join(root, path), join(folder, path), { recursive: true })
    const index = join(folder, "src/durable/index.ts")
    renameSync(index, join(index, "../original.ts"))
    writeFileSync(index, `import * as Durable from "./original.ts"\nexport * from "./original.ts"\n${code}`)
  }
