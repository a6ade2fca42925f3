/** `npm run reference`: replaces the pages in docs/reference/api. */
import { readdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { readReference } from "./index.ts"
import { root } from "./program.ts"

const { pages } = readReference()
const folder = join(root, "docs/reference/api")
for (const file of readdirSync(folder)) rmSync(join(folder, file))
for (const { file, text } of pages) writeFileSync(join(folder, file), text)
