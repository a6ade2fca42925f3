/**
 * Checks completions, hovers and errors by asking the TypeScript 5.9 language server. It reports the same errors as the
 * compiler, so only a few cases are repeated here. The long tests compile all of them.
 */
import { type ChildProcess, spawn } from "node:child_process"
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, assert, beforeAll, describe, it } from "@effect/vitest"
import { long } from "../support/long.ts"
import { compilerOptions, filesIn, here, installed, makeProject, problemsOf, transcript } from "./project.ts"

const right = filesIn("right").map((name) => `right/${name}`)

/** Cases in which this compiler words its errors differently from the newest one. */
const wrong = ["typo-in-catch", "missing-handler", "missing-service", "guard"].map((name) => `cases/${name}.ts`)

/** A message abbreviates the last branches of a split, and which ones come last depends on what was checked before. */
const withoutBranchOrder = (text: string) => text.replace(/OwnBranch<[^<>]*>(?= \| OwnBranch)/g, "OwnBranch<...>")

/** A client for `tsserver` that handles one request at a time. */
class LanguageServer {
  private readonly process: ChildProcess
  private sequence = 0
  private output = ""
  private received: (response: { readonly request_seq?: number; readonly body?: unknown }) => void = () => {}

  constructor(cwd: string) {
    const server = installed("typescript59", "bin", "tsserver")
    this.process = spawn(
      process.execPath,
      ["--max-semi-space-size=64", server, "--disableAutomaticTypingAcquisition"],
      { cwd, stdio: "pipe" }
    )
    this.process.stdout?.on("data", (chunk) => {
      this.output += chunk
      const lines = this.output.split("\n")
      this.output = lines.pop() ?? ""
      for (const line of lines) if (line.startsWith("{")) this.received(JSON.parse(line))
    })
  }

  notify(command: string, args: object): number {
    this.sequence += 1
    this.process.stdin?.write(`${JSON.stringify({ seq: this.sequence, type: "request", command, arguments: args })}\n`)
    return this.sequence
  }

  request<Body>(command: string, args: object): Promise<Body> {
    return new Promise((resolve) => {
      const sequence = this.notify(command, args)
      this.received = (response) => {
        if (response.request_seq === sequence) resolve(response.body as Body)
      }
    })
  }

  close(): void {
    this.process.kill()
  }
}

describe("Sluice installed from its npm tarball", () => {
  let project: string
  let server: LanguageServer
  beforeAll(() => {
    project = makeProject()
    for (const file of [...right, ...wrong]) cpSync(join(here, file), join(project, file))
    writeFileSync(
      join(project, "tsconfig.json"),
      JSON.stringify({ compilerOptions: { ...compilerOptions, noEmit: true } })
    )
    for (const [source, name] of files) writeFileSync(join(project, name), textOf(source).replace("|", ""))
    server = new LanguageServer(project)
  })
  afterAll(() => {
    server.close()
    rmSync(project, { recursive: true })
  })

  /** Files of the project by their source. Nothing changes between questions about them, so that the server checks types once. */
  const files = new Map<string, string>()

  /** Puts the source of each row, its second value, into a file of its own. */
  const inFiles = <Row extends readonly [string, string, ...ReadonlyArray<unknown>]>(rows: ReadonlyArray<Row>) => {
    for (const [, source] of rows) files.set(source, `asked-${files.size}.ts`)
    return rows
  }

  const textOf = (source: string) => {
    const header = 'import { Effect, Schema } from "effect"\nimport { Join, Workflow } from "sluice"\n'
    const imports = 'import { Shop } from "./right/shop.ts"\nimport { shop } from "./right/workflow.ts"\n'
    const others = 'import { Import, Payment, Purchase } from "./right/purchase.ts"\n'
    const handlers =
      'import { purchase } from "./right/buying.ts"\nimport { imported as handlers } from "./right/sharing.ts"\n'
    return header + imports + others + handlers + source
  }

  /** Opens the file of a source, in which `|` is where the cursor stands, and gives that place. */
  const open = (source: string): object => {
    const text = textOf(source)
    const before = text.slice(0, text.indexOf("|")).split("\n")
    const place = { line: before.length, offset: (before.at(-1) ?? "").length + 1 }
    const file = join(project, files.get(source)!)
    server.notify("open", { file, projectRootPath: project })
    return { file, ...place }
  }

  /** What is offered, without what is struck out. */
  const completions = async (source: string): Promise<ReadonlyArray<string>> => {
    const body = await server.request<{
      readonly entries: ReadonlyArray<{ readonly name: string; readonly kindModifiers?: string }>
    }>("completionInfo", open(source))
    return body.entries
      .filter(({ kindModifiers = "" }) => !kindModifiers.split(",").includes("deprecated"))
      .map(({ name }) => name)
      .sort()
  }

  /** What is shown, with the members of each union in alphabetical order: their own depends on what was asked before. */
  const hover = async (source: string): Promise<string> => {
    const { displayString } = await server.request<{ readonly displayString: string }>("quickinfo", open(source))
    return displayString.replace(/[\w"]+(<\w+>)?( \| [\w"]+(<\w+>)?)+/g, (union) =>
      union.split(" | ").sort().join(" | ")
    )
  }

  const diagnosticsOf = async (file: string) => {
    server.notify("open", { file: join(project, file), projectRootPath: project })
    const body = await server.request<
      ReadonlyArray<{ readonly start: { readonly line: number }; readonly code: number; readonly text: string }>
    >("semanticDiagnosticsSync", { file: join(project, file) })
    return body.map(({ code, start, text }) => ({ file, line: start.line, code: `TS${code}`, text: text.split("\n") }))
  }

  long.it.each(right)("the editor reports no errors in the correct program %s", async (file) => {
    assert.deepStrictEqual(await diagnosticsOf(file), [])
  })

  long.it.each(wrong)("the editor reports the marked errors in %s with the compiler's wording", async (file) => {
    const diagnostics = await diagnosticsOf(file)
    assert.deepStrictEqual(problemsOf(file, diagnostics), [])
    const expected = readFileSync(join(here, "messages.typescript-5.9.txt"), "utf8")
    assert.include(withoutBranchOrder(expected), withoutBranchOrder(transcript([file], diagnostics)))
  })

  it.each(
    inFiles([
      ["a function", "Shop.implement({ Check: ({ to }) => to.| })"],
      ["a generator", "Shop.implement({ *Check({ to }) { return to.| } })"],
      ["a task", 'Shop.task("Check", ({ to }) => to.|)'],
      ["a join", 'Shop.split("Check", { one: () => Effect.succeed(1) }).join(Join.all, ({ to }) => to.|)'],
      ["a catch", 'Shop.task("Check", () => Effect.fail("no")).catch(({ to }) => to.|)']
    ])
  )("editor autocompletion after `to.` offers exactly the state's targets (enclosing code: %s)", async (_, source) => {
    assert.deepStrictEqual(await completions(source), ["Gather", "Rejected"])
  })

  long.it.each(
    inFiles([
      ["a signal", 'Purchase.wait("Review", { Approval: ({ to }) => to.| })', ["Cancelled", "Track"]],
      ["a timer", 'Purchase.wait("Review", {}).after("1 day", ({ to }) => to.|)', ["Cancelled", "Track"]],
      ["a pause", 'Purchase.wait("Rest", {}).after("1 day", ({ to }) => to.|)', ["Done"]],
      ["a poll", 'Purchase.poll("Track", ({ to }) => to.|, { schedule })', ["Cancelled", "Pay", "Track"]],
      [
        "a call",
        'Purchase.task("Pay", Workflow.call(Payment, () => ({ sum: 1 }), { Paid: ({ to }) => to.| }))',
        ["Cancelled", "Done", "Rest"]
      ]
    ])
  )(
    "editor autocompletion after `to.` offers exactly the state's targets (owner of the handler: %s)",
    async (_, source, targets) => {
      assert.deepStrictEqual(await completions(source), targets)
    }
  )

  const members = { definition: "Shop.|", workflow: "shop.|" }
  inFiles(Object.entries(members))

  // The members that only explain a mistake are struck out, and so are not counted.
  it("autocompletion offers exactly the public members of a workflow definition", async () => {
    // A definition is a class, and every class is a function, so ignore what it inherits.
    const inherited = [...Object.getOwnPropertyNames(Function.prototype), "prototype"]
    assert.deepStrictEqual(
      (await completions(members.definition)).filter((name) => !inherited.includes(name)),
      [
        "decodeInput",
        "decodeSignal",
        "forEach",
        "fork",
        "graph",
        "handlers",
        "implement",
        "merge",
        "outcome",
        "payload",
        "poll",
        "run",
        "signal",
        "split",
        "task",
        "wait"
      ]
    )
  })

  // Deprecated members are not counted.
  it("autocompletion offers exactly the public members of an implemented workflow", async () => {
    assert.deepStrictEqual(await completions(members.workflow), ["fork", "graph", "run", "signal", "step"])
  })

  long.it.each(
    inFiles([
      ["a handler", 'Shop.task("|")', ["Check", "Gather", "Pack", "Ship"]],
      ["the keys of implement", "Shop.implement({ | })", ["Check", "Gather", "Pack", "Ship"]],
      [
        "start",
        'Workflow.define("A").state("B", Schema.Void, ["C"]).state("C", Schema.Void, ["B", "D"]).exit("D", Schema.Void).start("|")',
        ["B", "C"]
      ],
      [
        "an entry of a definition",
        'Workflow.define("A").state("B", Schema.Void, ["C"]).state("C", Schema.Void, ["B", "D"]).exit("D", Schema.Void).start("B", "|")',
        ["B", "C"]
      ],
      [
        "the `without` of a rule",
        'Workflow.define("A").state("B", Schema.Void, ["C"]).exit("C").never({ reach: "C", without: "|" })',
        ["B", "B -> C", "C"]
      ],
      [
        "the `reach` of a rule",
        'Workflow.define("A").state("B", Schema.Void, ["C"]).exit("C").never({ reach: "|" })',
        ["B", "C", "any exit"]
      ],
      ["an entry of a run", "shop.run(null as never, { from: { | } })", ["Check", "Ship"]],
      ["a step", 'shop.step("|")', ["Check", "Gather", "Pack", "Ship"]],
      ["the store", 'Shop.task("Check", ({ store }) => store.get("|"))', ["customer", "notes", "total"]],
      ["a wait", 'Purchase.wait("Review", { | })', ["Approval", "Withdrawal"]],
      ["the rest of a wait", 'Purchase.wait("Review", { Approval: () => Effect.never, | })', ["Withdrawal"]],
      ["a signal", 'purchase.signal("run-1", "|")', ["Approval", "Withdrawal"]],
      ["a signal through the Layer", 'Purchase.signal("run-1", "|")', ["Approval", "Withdrawal"]],
      [
        "the exits of a call",
        'Purchase.task("Pay", Workflow.call(Payment, () => ({ sum: 1 }), { | }))',
        ["Declined", "Paid"]
      ],
      ["the options of a run", "purchase.run(null as never, { | })", ["compensationTimeout", "from", "id", "timeout"]],
      [
        "the options of a workflow",
        "Import.implement(handlers, { | })",
        ["check", "except", "hold", "policy", "telemetry"]
      ],
      [
        "a tag of the shared policy",
        'Import.implement(handlers, { policy: (step) => step.catchTag("|") })',
        ["Offline", "Refused"]
      ],
      ["a tag", 'Shop.task("Check", () => Effect.fail("no")).timeout(1).catchTag("|")', ["StateTimeout"]]
    ])
  )("editor autocompletion offers exactly the valid names (for %s)", async (_, source, names) => {
    assert.deepStrictEqual(await completions(source), names)
  })

  const rent = 'import { Rent } from "./right/durable.ts"\n'
  const collect = `${rent}Rent.task("Collect", ({ to }) => to.Collected())`
  long.it.each(
    inFiles([
      ["a durable definition", 'Workflow.durable("A", { | })', ["timeout", "version"]],
      ["a durable handler", `${rent}Rent.task("Collect", ({ to }) => to.|)`, ["Collected", "Owed"]],
      ["a durable run", `${rent}Rent.task("Collect", ({ run }) => run.|)`, ["id", "idempotencyKey"]],
      [
        "an undo",
        `${collect}.undo(({ | }) => {})`,
        ["abortSignal", "cause", "input", "payload", "result", "run", "store"]
      ],
      ["the options of an undo", `${collect}.undo(() => {}, { | })`, ["grace", "retry", "timeout"]],
      ["the branches of an undo", `${rent}Rent.split("Collect", { a: () => 1, b: () => 2 }).undo({ | })`, ["a", "b"]],
      [
        "the options of durable items",
        `${rent}Rent.forEach("Collect", () => [{}], () => 1, { | })`,
        ["concurrency", "name"]
      ]
    ])
  )("editor autocompletion offers exactly the valid names (for %s)", async (_, source, names) => {
    assert.deepStrictEqual(await completions(source), names)
  })

  const kit = 'import * as Testing from "sluice/testing"\nimport { Gather } from "./right/handlers.ts"\n'

  long.it.each(
    inFiles([
      [
        "the states of a test",
        `${kit}Testing.run(shop, null as never, { stubs: { | } })`,
        ["Check", "Gather", "Pack", "Ship"]
      ],
      [
        "the targets of a stub",
        `${kit}Testing.run(shop, null as never, { stubs: { Check: ({ to }) => to.| } })`,
        ["Gather", "Rejected"]
      ],
      ["the branches of a split", `${kit}Testing.branches(Gather, { | })`, ["charge", "stock", "weight"]]
    ])
  )("editor autocompletion offers exactly the valid names (for %s)", async (_, source, names) => {
    assert.deepStrictEqual(await completions(source), names)
  })

  const waiting = 'Purchase.wait("Review", { Approval: ({ payload, to }) => to.Track(payload) })'

  long.it.each(
    inFiles([
      [
        "a report by its definition and its errors, and what its run needs",
        `${kit}const rep|ort = Testing.run(purchase, null as never, { stubs: { Reserve: Effect.never } })`,
        "const report: Effect.Effect<Testing.Report<typeof Purchase, CompensationFailed | Offline | Refused | StateTimeout>, never, Depot | Payment | Teller>"
      ],
      [
        "a workflow by its definition, its errors and its services",
        "sho|p",
        "(alias) const shop: Workflow.Workflow<typeof Shop, JoinTimeout | OutOfStock, Bank | Stock>\nimport shop"
      ],
      [
        "an outcome by its definition",
        "const ou|tcome = Effect.runSync(shop.run(null as never) as never as Effect.Effect<Workflow.Outcome<typeof Shop>>)",
        "const outcome: Workflow.Outcome<typeof Shop>"
      ],
      [
        "the targets, errors and services of a compensated task",
        `const und|one = Purchase.task("Rest", ({ to }) => to.Done(""))
          .undo(({ result }) => Effect.log(result))`,
        'const undone: Task<typeof Purchase, "Rest", "Done", never, never, CompensationFailed | OwnWork<never>>'
      ],
      [
        "a wait",
        `const wai|ting = ${waiting}`,
        'const waiting: Wait<typeof Purchase, "Review", "Track", never, never>'
      ],
      [
        "the target that a timer adds to a wait",
        `const lim|ited = ${waiting}.after("1 day", ({ to }) => to.Cancelled(""))`,
        'const limited: Task<typeof Purchase, "Review", "Cancelled" | "Track", never, never, OwnWork<never>> & Listening'
      ],
      [
        "a call with the child's errors and service",
        `const cal|ling = Purchase.task("Pay", Workflow.call(Payment, ({ payload }) => ({ sum: payload }), {
          Paid: ({ result, to }) => to.Done(result.receipt),
          Declined: ({ to }) => to.Rest()
        }))`,
        'const calling: Task<typeof Purchase, "Pay", "Done" | "Rest", Refused, Payment, OwnWork<ChildCall | Refused>>'
      ]
    ])
  )("hovering shows %s", async (_, source, text) => {
    assert.strictEqual(await hover(source), text)
  })

  it.each(
    inFiles([
      [
        "the results of a join as plain values",
        `Shop.split("Gather", {
          user: ({ payload }) => Effect.succeed(payload.id),
          *count() { yield* Effect.void; return 1 }
        }).join(Join.all, ({ resu|lts, to }) => to.Rejected(results.user))`,
        "results: {\n    readonly user: string;\n    readonly count: number;\n}"
      ],
      [
        "a target as a function of its payload",
        'Shop.task("Check", ({ payload, to }) => to.Gat|her(payload))',
        '(payload: Order) => Transition<typeof Shop, "Gather">'
      ],
      [
        "the payload that a compensation receives",
        'Purchase.task("Rest", ({ to }) => to.Done("")).undo(({ result }) => Effect.log(result && result.pay|load))',
        "payload: string"
      ],
      [
        "the payload of a signal",
        'Purchase.wait("Review", { Approval: ({ sig|nal, to }) => to.Cancelled(signal.by) })',
        "signal: {\n    readonly by: string;\n}"
      ],
      [
        "the result of an exit",
        `Purchase.task("Pay", Workflow.call(Payment, () => ({ sum: 1 }), {
          Paid: ({ res|ult, to }) => to.Done(result.receipt),
          Declined: ({ to }) => to.Rest()
        }))`,
        "result: {\n    readonly receipt: string;\n}"
      ],
      [
        "a delayed transition as a function of its delay and payload",
        'Purchase.task("Pay", ({ to }) => to.Done.aft|er("1 day", ""))',
        '(limit: Date | DateTime | Input, payload: string) => Transition<typeof Purchase, "Done">'
      ],
      [
        "the error of a run with a timeout",
        'const lim|ited = Payment.run({ sum: 1 }, { timeout: "1 minute" })',
        "Effect.Effect<Workflow.Outcome<typeof Payment>, Refused | RunTimeout, Payment>"
      ],
      [
        "what the shared policy catches",
        "Import.implement(handlers, { policy: (step) => step.catch(({ err|or, to }) => to.Broken(error._tag)) })",
        "error: Offline | Refused"
      ]
    ])
  )("the editor's hover text shows the expected type (hovered value: %s)", async (_, source, text) => {
    assert.include(await hover(source), text)
  })
})
