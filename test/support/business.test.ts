/** Checks that `play` means the same in every test, so that a reader need not look it up and a copy of it gets noticed. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"

const declaration = /\b(const|let|function\*?) play\b(?! of )|\bas play\b/
const member = /(?<!\.)\.play\b/
const call = /\bplay[(<]/
const sharedImport = /^import \{[^}]*\bplay\b[^}]*\} from "[^"]*\/business\.ts"/m

const hasOwnPlay = (source: string): boolean =>
  declaration.test(source) || member.test(source) || (call.test(source) && !sharedImport.test(source))

const importing = 'import { boot, play } from "../support/business.ts"\n'

it("no test has a `play` of its own: use `play` or `playWith`, or name the set-up after what is special", () => {
  const cwd = join(import.meta.dirname, "..")
  const files = globSync("**/*.ts", { cwd, exclude: ["**/node_modules", "support/business{,.test}.ts"] })
  expect(files.length).toBeGreaterThan(500)
  expect(files.filter((file) => hasOwnPlay(readFileSync(join(cwd, file), "utf8")))).toEqual([])
})

it.each([
  "export const play = (scenario) => passing(scenario)",
  `${importing}describe("orders", () => { function* play() {} })`,
  `${importing}bank.play(order)`,
  "class Trial { async play<A>(scenario: A) {} }",
  "const { play } = setUp()\nplay(order)",
  'import { play } from "./parcels.ts"\nplay(order)',
  'import { run as play } from "./parcels.ts"'
])("another `play` is found in any spelling (source: %j)", (source) => {
  expect(hasOwnPlay(source)).toBe(true)
})

it.each([`${importing}play(order)`, "const playInShop = playWith(clients)", "for (const play of plays) judge(play)"])(
  "the shared `play`, a longer name and the noun are allowed (source: %j)",
  (source) => expect(hasOwnPlay(source)).toBe(false)
)
