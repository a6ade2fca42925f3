/** `npm run pictures`: draws the diagrams and timelines of the README and the guide anew, and takes the screenshots. */
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { draw, paste, pictureIn, programs, root } from "../test/support/guide.ts"
import { takePlaygroundScreenshot } from "./playgroundScreenshot.ts"
import { takeScreenshots } from "./screenshots.ts"

for (const program of programs) {
  const picture = pictureIn(program)
  if (picture === undefined) continue
  const folder = paste(program)
  const drawn = await draw(program, folder).finally(() => rmSync(folder, { recursive: true }))
  const path = join(root, program.page)
  const fenced = (text: string) => `\`\`\`${picture.info}\n${text}\n\`\`\``
  writeFileSync(
    path,
    readFileSync(path, "utf8").replace(fenced(picture.code.join("\n")), () => fenced(drawn))
  )
}

await takeScreenshots(join(root, "docs/pictures"))
await takePlaygroundScreenshot(join(root, "docs/pictures/playground.png"))
