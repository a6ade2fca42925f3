/**
 * `npm run trace` regenerates trace.tsv and quick.tsv. `npm run trace -- --show TEXT` prints the keys and writes of each
 * execution whose name or injection point contains TEXT.
 */
import { parseArgs } from "node:util"
import { missingPlays } from "./missingPlays.ts"
import { type Line, lineOf, readTrace, record, traceFiles, writeTrace } from "./trace.ts"

const { show } = parseArgs({ options: { show: { type: "string" } } }).values

if (show === undefined)
  for (const file of traceFiles) {
    const before = readTrace(file)
    const added = file === "trace.tsv" ? await missingPlays(before) : []
    const lines: Array<Line> = []
    for (const play of [...before, ...added]) lines.push(await lineOf(play))
    writeTrace(file, lines)
    const changed = (part: "keys" | "writes") => before.filter((line, n) => line[part] !== lines[n]![part]).length
    console.log(
      `${file}: ${lines.length} plays: ${added.length} new, ${changed("keys")} with other keys, ${changed("writes")} with other writes`
    )
  }
else {
  const plays = new Map(traceFiles.flatMap(readTrace).map((play) => [`${play.name}, ${play.moment}`, play]))
  for (const [title, play] of plays) {
    if (!title.includes(show)) continue
    const { keys, writes } = await record(play)
    console.log(`== ${title}\n${keys}\n${writes}\n`)
  }
}
