/**
 * `npm run simulate`: plays lives from the seed `--seed` on, for `--minutes`. `--journal` is `none`, `memory`, `SQLite` or `PostgreSQL` for all
 * lives. `--without` leaves out features, with commas between them. `--life` prints the trace of one life, from its JSON or its seed.
 */
import { parseArgs } from "node:util"
import { generate, journals } from "./life/generate.ts"
import { play } from "./play.ts"
import { describeFinding, Search } from "./Search.ts"
import { type Storages, withStorages } from "./world/storages.ts"

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: String(Math.floor(Math.random() * 2 ** 30)) },
    minutes: { type: "string", default: "1" },
    journal: { type: "string" },
    without: { type: "string" },
    life: { type: "string" }
  }
})

const [first, minutes] = [Number(values.seed), Number(values.minutes)]
const journal = journals.find((name) => name === values.journal)
if (journal !== values.journal)
  throw new Error(`There is no journal '${values.journal}': use one of ${journals.join(", ")}`)
if (!Number.isInteger(first) || !(minutes > 0))
  throw new Error("`--seed` must be a whole number, and `--minutes` a number above 0")
const choices = { journal, without: values.without?.split(",") ?? [] }

const replay = async (text: string, storages: Storages): Promise<boolean> => {
  const life = /^\d+$/.test(text) ? generate(Number(text), choices) : JSON.parse(text)
  const { trace, violation } = await play(life, storages)
  console.log([JSON.stringify(life), ...trace].join("\n"))
  return violation === undefined
}

const search = async (storages: Storages): Promise<boolean> => {
  const search = new Search(storages, choices)
  console.log(`From seed ${first}`)
  for (let [seed, end] = [first, Date.now() + minutes * 60_000]; Date.now() < end; seed++) {
    const finding = await search.try(seed)
    if (finding !== undefined) console.log(describeFinding(finding))
  }
  console.log(`\n${search.summary}`)
  return search.findings.length === 0
}

const isLawful = await withStorages((storages) =>
  values.life === undefined ? search(storages) : replay(values.life, storages)
)
process.exitCode = isLawful ? 0 : 1
