/** `npm run pictures` regenerates the diagrams, timelines and screenshots in the README and the guide. */
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { diagramIn, draw, paste, programs, root } from "../test/support/guide.ts"
import { takePlaygroundScreenshot } from "./playgroundScreenshot.ts"
import { takeScreenshots } from "./screenshots.ts"

for (const program of programs) {
  const diagram = diagramIn(program)
  if (diagram === undefined) continue
  const folder = paste(program)
  const drawn = await draw(program, folder).finally(() => rmSync(folder, { recursive: true }))
  const path = join(root, program.page)
  const fenced = (text: string) => `\`\`\`${diagram.info}\n${text}\n\`\`\``
  writeFileSync(
    path,
    readFileSync(path, "utf8").replace(fenced(diagram.code.join("\n")), () => fenced(drawn))
  )
}

await takeScreenshots(join(root, "docs/pictures"))
await takePlaygroundScreenshot(join(root, "docs/pictures/playground.png"))
