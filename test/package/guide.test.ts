/** The programs of the README and the guide run as pasted, in both forms: they print and draw what their pages show, and their tests pass. */
import { readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { format } from "node:util"
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import manifest from "../../package.json" with { type: "json" }
import { draw, load, type Program, paste, pictureIn, programs, root } from "../support/guide.ts"
import { isLong } from "../support/long.ts"
import { type Command, commandsIn, transcriptOf, type } from "../support/terminal.ts"

const node = `"${process.execPath}" --import "${join(root, "test/support/register.mjs")}"`
const cli = join(root, manifest.bin.sluice.replace("dist", "src").replace(/js$/, "ts"))

/** Runs commands one after the other, each in a process that has the sources of the package. */
const inProcesses = async (commands: ReadonlyArray<Command>, folder: string) => {
  const results: Array<Command> = []
  for (const command of commands) {
    const line = command.line.replace(/^npx --no sluice/, `node "${cli}"`).replace(/^node/, node)
    results.push(await type(command, line, folder))
  }
  return results
}

/** Runs `node main.ts` within this process, which has loaded the library already. */
const inThisProcess = async (folder: string): Promise<ReadonlyArray<Command>> => {
  process.chdir(folder)
  try {
    await load(folder, "main.ts")
  } finally {
    process.chdir(root)
  }
  return [{ line: "node main.ts", output: vi.mocked(console.log).mock.calls.map((values) => format(...values)) }]
}

beforeEach(() => void vi.spyOn(console, "log").mockImplementation(() => {}))
afterEach(() => vi.mocked(console.log).mockRestore())

/** Whether a program is killed and started again. That takes several processes, so only the long tests run its second form. */
const restarts = ({ blocks }: Program) => commandsIn(blocks).length > 1
const selected = programs.filter((program) => isLong || !(program.folded && restarts(program)))

describe.each(selected)("$page with $form", async (program) => {
  const folder = paste(program)
  afterAll(() => rmSync(folder, { recursive: true }))

  const commands = commandsIn(program.blocks)
  if (program.files.has("main.ts")) {
    it("prints what the page shows", async () => {
      expect(commands).not.toEqual([])
      const results = await (isLong || restarts(program) ? inProcesses(commands, folder) : inThisProcess(folder))
      expect(transcriptOf(results)).toBe(transcriptOf(commands))
    })
  }

  const picture = pictureIn(program)
  if (picture !== undefined) {
    it("draws what the page shows, or `npm run pictures` draws it anew", async () => {
      expect(picture.code.join("\n")).toBe(await draw(program, folder))
    })
  }

  // A test file of a page adds its tests to this suite.
  for (const file of program.files.keys()) if (file.endsWith(".test.ts")) await load(folder, file)
})

describe.each([...new Set(programs.map(({ page }) => page))])("%s", (page) => {
  const own = programs.filter((program) => program.page === page)
  const { blocks } = own[0]!

  it("has its program in both forms", () => {
    const forms = ["README.md", "docs/guide/effect.md"].includes(page) ? ["Effect"] : ["Effect", "async functions"]
    expect(own.map(({ form }) => form).sort()).toEqual(forms)
  })

  it("has code that can be pasted, in lines of at most 100 characters", () => {
    const lines = blocks.filter(({ info }) => info.startsWith("ts")).flatMap(({ code }) => code)
    expect(lines.filter((line) => line.length > 100 || line.startsWith("declare "))).toEqual([])
  })

  if (page.startsWith("docs/guide/")) {
    it("has a picture", () => {
      expect(blocks.filter(({ info }) => info === "mermaid" || info === "text timeline")).not.toEqual([])
    })
  }
})

it("examples/starter has the files of the first page", () => {
  const { files } = programs.find(({ page }) => page === "docs/guide/start.md")!
  expect([...files.keys()]).toEqual(["order.ts", "main.ts", "order.test.ts"])
  for (const [name, text] of files) expect(readFileSync(join(root, "examples/starter", name), "utf8")).toBe(text)
})
