/** Creates deliberately broken copies of the library, to prove that the simulator's checks can fail. */
import { cpSync, renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { root } from "./OtherBuild.ts"

/**
 * Writes a copy of the library in which the exports of `code` override the exports of `sluice/durable` or
 * `sluice/guard`. `code` can reach the originals as `Durable` or `Guard`.
 */
export const replacing =
  (code: string, module: "Durable" | "Guard" = "Durable") =>
  (folder: string): void => {
    for (const path of ["src", "package.json"]) cpSync(join(root, path), join(folder, path), { recursive: true })
    const index = join(folder, "src", module.toLowerCase(), "index.ts")
    renameSync(index, join(index, "../original.ts"))
    writeFileSync(index, `import * as ${module} from "./original.ts"\nexport * from "./original.ts"\n${code}`)
  }
