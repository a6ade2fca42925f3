/**
 * Times every feature in every journal, through every interface that offers it: `npm run bench -- survey [WORDS]`.
 * A word is the name of a journal or an interface, or a part of a feature's name, as in `survey bulk signals sqlite http`.
 * `--scale 4` makes all workloads four times as large. To compare with another build, such as the last release, set
 * `BENCH_BESIDE` to its folder.
 *
 * The command fails if a workload has the wrong result, or if its cost per unit more than doubles at ten times the size.
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { parseArgs } from "node:util"
import { startServer } from "../test/durable/server.ts"
import { atMost } from "./budgets.ts"
import { median } from "./harness.ts"
import { findServerPid } from "./serverTime.ts"
import { type Cell, selectCells } from "./survey/cells.ts"
import type { Answer, Command, Figures } from "./survey/measure.ts"

const rounds = Number(process.env.BENCH_ROUNDS ?? 3)
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { scale: { type: "string", default: "1" } }
})
const cells = selectCells(positionals, Number(values.scale))

/** Each build has its own process, so that neither pays for the other's garbage. */
const startBuild = (root: string) => {
  const child = fork(join(import.meta.dirname, "survey/process.ts"), [root])
  const exited = once(child, "exit")
  const ask = async (command: Command): Promise<Figures> => {
    child.send(command)
    const [answer]: ReadonlyArray<Answer | undefined> = await Promise.race([
      once(child, "message"),
      exited.then(() => [])
    ])
    if (answer === undefined || "error" in answer) throw new Error(`${root}: ${answer?.error ?? "the process ended"}`)
    return answer
  }
  return { ask, end: () => Promise.all([exited, child.connected && child.disconnect()]) }
}

const beside = process.env.BENCH_BESIDE
const builds = [resolve(import.meta.dirname, ".."), ...(beside ? [resolve(beside)] : [])].map(startBuild)
const folder = mkdtempSync(join(tmpdir(), "sluice-bench-"))
// A vacuum would be charged to whichever cell happens to be measured.
const server = cells.some(({ journal }) => journal === "postgres")
  ? await startServer({ settings: ["autovacuum=off"] })
  : undefined
const postgres = server && { url: server.url, pid: await findServerPid(server.url) }

/** Returns each build's figures for every round. The builds alternate, so that a busy machine affects both equally. */
const measure = async (cell: Cell) => {
  const subjects = builds.map(({ ask }) => ({ ask, figures: [] as Figures[] }))
  try {
    for (const { ask } of subjects) await ask({ open: cell, site: { folder, postgres } })
    for (let round = 0; round < rounds; round++)
      for (const { ask, figures } of round % 2 === 0 ? subjects : subjects.toReversed())
        figures.push(await ask("round"))
    return subjects.map(({ figures }) => figures)
  } finally {
    for (const { ask } of subjects) await ask("close")
  }
}

const printRow = (
  { feature, journal, via }: Record<"feature" | "journal" | "via", string>,
  ...figures: Array<string>
) =>
  console.log(
    feature.padEnd(40) + journal.padEnd(9) + via.padEnd(8) + figures.map((text) => text.padStart(10)).join("")
  )

const format = (figure: number, digits: number) => (Number.isNaN(figure) ? "" : figure.toFixed(digits))

try {
  console.log("Times are CPU µs per unit. The last two ratios are for the larger size.\n")
  const titles = ["units", "µs at 1×", "µs at 10×", "growth", "÷ other", "÷ by hand"]
  printRow({ feature: "feature", journal: "journal", via: "via" }, ...titles)
  for (const cell of cells) {
    const [ours = [], theirs = []] = await measure(cell).catch((error) => {
      console.error(String(error))
      return []
    })
    const typical = (figure: (figures: Figures, round: number) => number) => median(ours.map(figure)) ?? Number.NaN
    const growth = typical(({ large, small }) => large / small)
    const verdict = atMost(2, growth)
    printRow(
      cell,
      String(cell.size),
      ...[typical(({ small }) => small), typical(({ large }) => large)].map((micros) => format(micros, 1)),
      ...[
        growth,
        typical(({ large }, round) => large / (theirs[round]?.large ?? Number.NaN)),
        typical(({ byHand, large }) => large / (byHand ?? Number.NaN))
      ].map((ratio) => format(ratio, 2)),
      ...(growth <= 2 ? [] : [`  growth ${verdict}`])
    )
  }
} finally {
  for (const { end } of builds) await end()
  await server?.end()
  rmSync(folder, { recursive: true })
}
