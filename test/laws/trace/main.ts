/**
 * `npm run trace` regenerates trace.tsv. `npm run trace -- --show TEXT` prints the keys and writes of each execution
 * whose name or injection point contains TEXT.
 */
import { parseArgs } from "node:util"
import { missingPlays } from "./missingPlays.ts"
import { type Line, lineOf, readTrace, record, writeTrace } from "./trace.ts"

const { show } = parseArgs({ options: { show: { type: "string" } } }).values
const before = readTrace()

if (show === undefined) {
  const lines: Array<Line> = []
  for (const play of [...before, ...(await missingPlays(before))]) lines.push(await lineOf(play))
  writeTrace(lines)
  const changed = (part: "keys" | "writes") => before.filter((line, n) => line[part] !== lines[n]![part]).length
  console.log(
    `${lines.length} plays: ${lines.length - before.length} new, ${changed("keys")} with other keys, ${changed("writes")} with other writes`
  )
} else
  for (const play of before) {
    const title = `${play.name}, ${play.moment}`
    if (!title.includes(show)) continue
    const { keys, writes } = await record(play)
    console.log(`== ${title}\n${keys}\n${writes}\n`)
  }
