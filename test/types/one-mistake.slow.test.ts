/**
 * Checks that one mistake causes exactly one error, in the file where it was made. The program keeps its definition,
 * handlers, workflow and callers in separate files, so that any follow-up error shows up in another file.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, assert, beforeAll, describe, it } from "@effect/vitest"
import { compile, type Diagnostic, faultsOf, here, makeProject, newest } from "./project.ts"

interface Mistake {
  readonly file: "definition.ts" | "handlers.ts" | "workflow.ts"
  /** The mistake is made by replacing `from` with `to`. */
  readonly from: string
  readonly to: string
  /** Strings that the message must contain. */
  readonly says: ReadonlyArray<string>
}

const inHandlers = (from: string, to: string, ...says: ReadonlyArray<string>): Mistake => ({
  file: "handlers.ts",
  from,
  to,
  says
})

const inWorkflow = (from: string, to: string, ...says: ReadonlyArray<string>): Mistake => ({
  file: "workflow.ts",
  from,
  to,
  says
})

const policy = '.retry({ times: 1 })\n        .catchTag("CardDeclined", ({ to }) => to.Failed("declined"))'

const mistakes: Readonly<Record<string, Mistake>> = {
  // Mistakes in the result of a handler.
  "a misspelt target in a generator": inHandlers("to.Charge({ n })", "to.Chrge({ n })", "'Chrge'"),
  "a misspelt target in a join": inHandlers("to.Poll(results.local)", "to.Pol(results.local)", "'Pol'"),
  "a misspelt target in a timer": inHandlers('to.Failed("slow")', 'to.Faild("slow")', "'Faild'"),
  "a wrong payload": inHandlers("to.Review(r)", "to.Review(1)", "'number'"),
  "no transition on one path": inHandlers(
    "return n > 0 ? to.Charge({ n }) : to.SoldOut()",
    "if (n > 0) return to.Charge({ n })",
    "'Reserve'",
    "every path"
  ),
  "no transition": inHandlers("to.Review(r)", "r", "'Charge'", "call a function of the 'to'"),
  "an async handler that returns no transition": inHandlers(
    'Checkout.wait("Wait", {}).after("1 second", ({ to }) =>',
    'Checkout.task("Wait", async ({ to }) => Math.random() < 1 ? undefined :',
    "'Wait'",
    "every path"
  ),
  "no transition from a poll": inHandlers(
    "(attempt > 3 ? to.Pay(1) : pending)",
    "{ if (attempt > 3) return to.Pay(1) }",
    "'Poll'",
    "every path"
  ),
  "no transition from a join": inHandlers(
    "to.Ship(results.length)",
    "results.length",
    "'Pack'",
    "call a function of the 'to'"
  ),

  // Unknown names.
  "an unknown state of a task": inHandlers('task("Charge"', 'task("Chrge"', '"Chrge"', '"Charge"'),
  "an unknown state of a generator": inHandlers('task("Reserve"', 'task("Resrve"', '"Resrve"', '"Reserve"'),
  "an unknown state of a wait": inHandlers('wait("Review"', 'wait("Reviw"', '"Reviw"', '"Review"'),
  "an unknown state of a forEach": inHandlers('"Pack",\n', '"Pck",\n', '"Pck"', '"Pack"'),
  "an unknown state of a split": inHandlers('split("Ship"', 'split("Shp"', '"Shp"', '"Ship"'),
  "an unknown state of a poll": inHandlers('poll("Poll"', 'poll("Pol"', '"Pol"', '"Poll"'),
  "an unknown state of a call": inHandlers('task(\n  "Pay"', 'task(\n  "Py"', '"Py"', '"Pay"'),
  "an unknown state of a pause": inHandlers('wait("Wait"', 'wait("Wat"', '"Wat"', '"Wait"'),
  "an unknown tag": inHandlers('catchTag("OutOfStock"', 'catchTag("OutOfStok"', '"OutOfStok"', '"OutOfStock"'),
  "an unknown tag among others": inHandlers(
    'catchTag("OutOfStock", ({ to }) => to.SoldOut())',
    "catchTags({\n OutOfStok: ({ error, to }) => to.SoldOut() })",
    "'OutOfStok'",
    '"OutOfStock"'
  ),
  "an unknown tag beside a known one": inHandlers(
    'catchTag("OutOfStock", ({ to }) => to.SoldOut())',
    "catchTags({ OutOfStock: ({ error, to }) => to.SoldOut(), Other: ({ error, to }) => to.SoldOut() })",
    "'Other'"
  ),
  "an unknown target of an undo": inHandlers(
    '_tag === "Charge" && Stock.use((_) => _.release(result.payload.n))',
    '_tag === "Chrge" && Stock.use((_) => _.release(1))',
    '"Chrge"',
    '"Charge"'
  ),
  "an unknown branch of an undo": inHandlers("undo({ local:", "undo({ lokal:", "'lokal'", '"local"'),
  "an unknown branch of a journal": inHandlers("journal({ local:", "journal({ lokal:", "'lokal'", '"local"'),
  "a wrong schema of a journal": inHandlers("local: Schema.Number", "local: Schema.String", "'local'"),
  "an unknown signal": inHandlers("Approval: ({ signal, to })", "Aproval: ({ signal, to })", "'Aproval'", '"Approval"'),
  "an unknown exit": inHandlers("Ko: ({ to })", "Kp: ({ to })", "'Kp' is not an exit", '"Ko"'),
  "one exit too many": inHandlers(
    "Ko: ({ to }) => to.Wait()",
    "Ko: ({ to }) => to.Wait(), Extra: ({ result, to }) => to.Wait()",
    "'Extra'",
    "'Sub'"
  ),

  // Mistakes in the contexts, arguments and options of a handler.
  "'to' in an undo": inHandlers(".undo(({ result }) =>", ".undo(({ result, to }) =>", "'to'"),
  "'to' in the undo of a branch": inHandlers("local: ({ result }) =>", "local: ({ result, to }) =>", "'to'"),
  "'to' in an async undo": inHandlers(
    '({ result }) => result?._tag === "Charge" && Stock.use((_) => _.release(result.payload.n))',
    "async ({ to }) => {}",
    "'to'"
  ),
  "an unknown result": inHandlers("to.Poll(results.local)", "to.Poll(results.lokal)", "'lokal'"),
  "a quorum above the branches": inHandlers(
    "join(Join.all, ({ results, to }) => to.Poll(results.local))",
    "join(Join.atLeast(3), ({ results, to }) => to.Poll(results.successes.length))",
    "atLeast(3)"
  ),
  "items that are not iterable": inHandlers(
    "({ payload }) => payload,\n",
    "({ payload }) => payload.length,\n",
    "'number'"
  ),
  "a wrong input of a call": inHandlers(
    "Sub, ({ payload }) => payload",
    'Sub, ({ payload }) => "x"',
    "'string'",
    "'number'"
  ),
  "a wrong duration": inHandlers('timeout("1 second")', 'timeout("1 secnd")', '"1 secnd"'),
  "a wrong duration for a pause": inHandlers('{}).after("1 second"', '{}).after("1 secnd"', '"1 secnd"'),
  "a misspelt option of a retry": inHandlers("retry({ times: 2 })", "retry({ tims: 2 })", "'tims'"),
  "a number for a retry": inHandlers("retry({ times: 2 })", "retry(2)", "'number'", "RetryPolicy"),
  "a misspelt option of a poll": inHandlers("schedule: Sch", "schedul: Sch", "'schedul'"),
  "a misspelt option of an undo": inHandlers(
    "_.release(result.payload.n))",
    '_.release(result.payload.n)), { timout: "1 second" }',
    "'timout'"
  ),
  "a guard that returns no Effect": inHandlers(
    '.timeout("1 second")',
    '.guard((effect) => 1).timeout("1 second")',
    "'number'"
  ),
  "a join without a function": inHandlers(
    ".join(Join.all, ({ results, to }) => to.Ship(results.length))",
    ".join(Join.all)",
    "Expected 2 arguments"
  ),

  // Mistakes in `implement`.
  "a missing handler": inWorkflow("{ Reserve, Charge, Review", "{ Charge, Review", "'Reserve'"),
  "a handler for an unknown state": inWorkflow(
    "{ Reserve, Charge, Review",
    '{ Lost: ({ to }) => to.Done(""), Reserve, Charge, Review',
    "'Lost' is not a state"
  ),
  "a handler for an exit": inWorkflow(
    "{ Reserve, Charge, Review",
    '{ Done: ({ to }) => to.Done(""), Reserve, Charge, Review',
    "'Done' is an exit"
  ),
  "a misspelt name of a handler": inWorkflow(
    "{ Reserve, Charge, Review",
    "{ Reserv: Reserve, Charge, Review",
    "Reserv",
    "'Reserve'"
  ),
  "a handler in the place of another": inWorkflow(
    "{ Reserve, Charge, Review",
    "{ Reserve: Charge, Charge, Review",
    "'Charge'",
    "'Reserve'"
  ),
  "a misspelt target of a function": inWorkflow(
    "{ Reserve, Charge, Review",
    "{ Reserve: ({ to }) => to.Chrge({ n: 1 }), Charge, Review",
    "'Chrge'"
  ),
  "a misspelt target within a generic helper": inWorkflow(
    "{ Reserve, Charge, Review",
    "{ Reserve: (<A>(f: A) => f)(({ to }) => to.Chrge({ n: 1 })), Charge, Review",
    "'Chrge'"
  ),
  "a handler for an unknown state within a generic helper": inWorkflow(
    "{ Reserve, Charge, Review",
    "{ Lost: (<A>(f: A) => f)(({ payload, to }) => to.Done(payload)), Reserve, Charge, Review",
    "'Lost' is not a state"
  ),
  "an unknown tag of the policy": inWorkflow(
    'catchTag("CardDeclined"',
    'catchTag("CardDeclind"',
    '"CardDeclind"',
    '"CardDeclined"'
  ),
  "an unknown tag at the end of the policy": inWorkflow(
    'catchTag("StateTimeout"',
    'catchTag("StateTimout"',
    '"StateTimout"',
    '"StateTimeout"'
  ),
  "an unknown tag among those of the policy": inWorkflow(
    policy,
    ".catchTags({ CardDeclind: ({ error, to }) => to.Failed(error._tag) })",
    "'CardDeclind'",
    '"CardDeclined"'
  ),
  "a misspelt target of the policy": inWorkflow('to.Failed("declined")', 'to.Faild("declined")', "'Faild'"),

  // Mistakes in the definition.
  "a failure that is not a schema": {
    file: "definition.ts",
    from: ".failure(CardDeclined)",
    to: ".failure(Bank)",
    says: ["'typeof Bank'"]
  },
  "a payload that is not a schema": {
    file: "definition.ts",
    from: "Schema.Struct({ n: Schema.Number })",
    to: "{ n: Schema.Number }",
    says: ["'n'"]
  },
  "an unreachable exit": {
    file: "definition.ts",
    from: '.exit("SoldOut"',
    to: '.exit("Lost", Schema.Void).exit("SoldOut"',
    says: ["'Lost' cannot be reached"]
  }
}

describe("Sluice installed from its npm tarball", () => {
  const names = Object.keys(mistakes)
  let project: string
  beforeAll(() => {
    project = makeProject()
    for (const [i, mistake] of Object.values(mistakes).entries()) {
      const program = join(project, "programs", String(i))
      cpSync(join(here, "program"), program, { recursive: true })
      const file = join(program, mistake.file)
      const source = readFileSync(file, "utf8")
      assert.include(source, mistake.from)
      writeFileSync(
        file,
        source.replace(mistake.from, () => mistake.to)
      )
    }
    cpSync(join(here, "program"), join(project, "programs", "right"), { recursive: true })
  })
  afterAll(() => rmSync(project, { recursive: true }))

  describe.each(newest)("TypeScript %s", (compiler) => {
    let diagnostics: ReadonlyArray<Diagnostic>
    beforeAll(async () => {
      diagnostics = await compile(compiler, project, ["programs"])
    })

    const diagnosticsOf = (program: string | number) =>
      diagnostics.filter(({ file }) => file.startsWith(`programs/${program}/`))

    it("the unmodified sample program compiles without errors", () => {
      assert.deepStrictEqual(diagnosticsOf("right"), [])
    })

    it.each(names)(
      "a mistake in a user's program causes exactly one compiler error, in the file that contains the mistake (mistake: %s)",
      (name) => {
        const { file, says } = mistakes[name] as Mistake
        const found = diagnosticsOf(names.indexOf(name))
        assert.deepStrictEqual(
          found.map((diagnostic) => diagnostic.file.split("/").at(-1)),
          [file],
          JSON.stringify(found, undefined, 2)
        )
        assert.deepStrictEqual(found.flatMap(faultsOf), [])
        for (const text of says) assert.include(found.flatMap(({ text }) => text).join("\n"), text)
      }
    )
  })
})
