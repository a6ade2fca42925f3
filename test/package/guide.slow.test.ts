/**
 * Checks that the programs in the README and the guide run as pasted, both with Effect and with async functions. They
 * must print and draw what their pages show, and their tests must pass. The crash test in the testing reference must
 * pass too.
 */
import { readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { format } from "node:util"
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import manifest from "../../package.json" with { type: "json" }
import { diagramIn, draw, load, type Program, paste, programs, programsOf, root } from "../support/guide.ts"
import { isLong } from "../support/long.ts"
import { type Command, commandsIn, transcriptOf, type } from "../support/terminal.ts"

const node = `"${process.execPath}" --import "${join(root, "test/support/register.mjs")}"`
const cli = join(root, manifest.bin.sluice.replace("dist", "src").replace(/js$/, "ts"))

/** Runs commands in sequence, each in a new process that resolves `sluice` to its sources. */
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

/**
 * Whether a program is killed and restarted. That takes several processes, so only the long tests run the variant in
 * the page's collapsed sections.
 */
const restarts = ({ blocks }: Program) => commandsIn(blocks).length > 1
const selected = programs.filter((program) => isLong || !(program.folded && restarts(program)))

describe.each(selected)("guide examples (page: $page, code style: $form)", async (program) => {
  const folder = paste(program)
  afterAll(() => rmSync(folder, { recursive: true }))

  const commands = commandsIn(program.blocks)
  if (program.files.has("main.ts")) {
    it("the program prints the output that the page shows", async () => {
      expect(commands).not.toEqual([])
      const results = await (isLong || restarts(program) ? inProcesses(commands, folder) : inThisProcess(folder))
      expect(transcriptOf(results)).toBe(transcriptOf(commands))
    })
  }

  const diagram = diagramIn(program)
  if (diagram !== undefined) {
    // If this fails, run `npm run pictures`.
    it("the diagram on a guide page matches the page's example program", async () => {
      expect(diagram.code.join("\n")).toBe(await draw(program, folder))
    })
  }

  // A test file of a page adds its tests to this suite.
  for (const file of program.files.keys()) if (file.endsWith(".test.ts")) await load(folder, file)
})

describe("the testing reference's crash test of `Durable.once`", async () => {
  const folder = paste(programsOf("docs/reference/testing.md")[0]!)
  afterAll(() => rmSync(folder, { recursive: true }))

  await load(folder, "sales.test.ts")
})

describe.each([...new Set(programs.map(({ page }) => page))])("the user guide (page: %s)", (page) => {
  const own = programs.filter((program) => program.page === page)
  const { blocks } = own[0]!

  it("the example is written both with Effect and with async functions, unless the page has only one style", () => {
    const onlyStyle: Readonly<Record<string, ReadonlyArray<Program["form"]>>> = {
      "README.md": ["async functions"],
      "docs/guide/effect.md": ["Effect"],
      "docs/production/requests.md": ["Effect"]
    }
    const forms = onlyStyle[page] ?? ["Effect", "async functions"]
    expect(own.map(({ form }) => form).sort()).toEqual(forms)
  })

  it("the code samples contain no `declare` statements and no lines longer than 100 characters", () => {
    const lines = blocks.filter(({ info }) => info.startsWith("ts")).flatMap(({ code }) => code)
    expect(lines.filter((line) => line.length > 100 || line.startsWith("declare "))).toEqual([])
  })

  if (page.startsWith("docs/guide/")) {
    it("the page includes a diagram or a timeline", () => {
      expect(blocks.filter(({ info }) => info === "mermaid" || info === "text timeline")).not.toEqual([])
    })
  }
})

it("the files in `examples/starter` are identical to the code on the guide's first page", () => {
  const { files } = programs.find(({ page }) => page === "docs/guide/start.md")!
  expect([...files.keys()]).toEqual(["order.ts", "main.ts", "order.test.ts"])
  for (const [name, text] of files) expect(readFileSync(join(root, "examples/starter", name), "utf8")).toBe(text)
})
