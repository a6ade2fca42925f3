/** Creates deliberately broken copies of the library, to prove that the simulator's checks can fail. */
import { cpSync, renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { root } from "./OtherBuild.ts"

/**
 * Writes a copy of the library in which the exports of `code` override the exports of `sluice/durable`. `code` can
 * reach the originals as `Durable`.
 */
export const replacing =
  (code: string) =>
  (folder: string): void => {
    for (const path of ["src", "package.json"]) cpSync(join(root, path), join(folder, path), { recursive: true })
    const index = join(folder, "src/durable/index.ts")
    renameSync(index, join(index, "../original.ts"))
    writeFileSync(index, `import * as Durable from "./original.ts"\nexport * from "./original.ts"\n${code}`)
  }
