/**
 * Compares the three checks of a rule with a brute-force search on random definitions: `.start` at run time, `.start` in the compiler, and
 * `Workflow.BrokenRule`. Several shortest paths may break a rule, so each check may report any of them.
 */
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { Schema } from "effect"
import * as fc from "fast-check"
import { Workflow, WorkflowDefinitionError } from "sluice"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { seeds } from "../support/seeds.ts"
import { compile, makeProject, newest } from "./project.ts"

interface Rule {
  readonly reach: string
  readonly after?: string
  readonly without?: ReadonlyArray<string>
}

interface Shape {
  /** The declared targets of each state. */
  readonly states: Readonly<Record<string, ReadonlyArray<string>>>
  readonly fallback: ReadonlyArray<string>
  readonly entries: ReadonlyArray<string>
  readonly isRecord: boolean
}

const exits = ["Done", "Dropped"]

const targetsOf = ({ fallback, states }: Shape, place: string): ReadonlyArray<string> =>
  exits.includes(place) ? [] : [...new Set([...states[place]!, ...(fallback.includes(place) ? [] : fallback)])]

/** A tree from `S0` keeps every state reachable, and each of its leaves leads to an exit. Further targets are random. */
const shapes: fc.Arbitrary<Shape> = fc.integer({ min: 2, max: 7 }).chain((count) => {
  const names = Array.from({ length: count }, (_, index) => `S${index}`)
  const places = fc.constantFrom(...names, ...exits)
  return fc
    .record({
      parents: fc.tuple(...names.slice(1).map((_, index) => fc.nat(index))),
      extras: fc.tuple(...names.map(() => fc.array(places, { maxLength: 2 }))),
      beforeDropped: fc.nat(count - 1),
      fallback: fc.oneof(fc.constant([]), fc.uniqueArray(places, { maxLength: 2 })),
      otherEntries: fc.subarray(names.slice(1), { maxLength: 1 }),
      isRecord: fc.boolean()
    })
    .map(({ beforeDropped, extras, fallback, isRecord, otherEntries, parents }) => {
      const states = names.map((name, index) => {
        const children = names.slice(1).filter((_, child) => parents[child] === index)
        const required = [
          ...(children.length > 0 ? children : ["Done"]),
          ...(index === beforeDropped ? ["Dropped"] : [])
        ]
        return [name, [...new Set([...required, ...extras[index]!])]]
      })
      return { states: Object.fromEntries(states), fallback, entries: ["S0", ...otherEntries], isRecord }
    })
})

const rulesFor = (shape: Shape): fc.Arbitrary<Rule> => {
  const states = Object.keys(shape.states)
  const transitions = states.flatMap((from) => targetsOf(shape, from).map((to) => `${from} -> ${to}`))
  return fc
    .record(
      {
        reach: fc.constantFrom(...states, ...exits, "any exit"),
        after: fc.constantFrom(...states, ...transitions),
        without: fc.uniqueArray(fc.constantFrom(...states, ...exits, ...transitions), { maxLength: 3 })
      },
      { requiredKeys: ["reach"] }
    )
    .filter(({ reach, without = [] }) => !without.includes(reach))
}

/** Lists every walk that continues `walk` without returning to a place that it has added. */
const walksFrom = (shape: Shape, walk: ReadonlyArray<string>, fixed: number): ReadonlyArray<ReadonlyArray<string>> => [
  walk,
  ...targetsOf(shape, walk.at(-1)!)
    .filter((next) => !walk.slice(fixed).includes(next))
    .flatMap((next) => walksFrom(shape, [...walk, next], fixed))
]

/** Returns the message for each shortest path that breaks the rule, by listing all walks and then filtering them. */
const bruteForce = (shape: Shape, { after, reach, without = [] }: Rule): ReadonlyArray<string> => {
  // The state of `after` lies in the past: it neither counts as reached, nor satisfies `without`.
  const past = after === undefined ? 0 : 1
  const beginnings = after === undefined ? shape.entries.map((entry) => [entry]) : [after.split(" -> ")]
  const forbidden = beginnings
    .flatMap((beginning) => walksFrom(shape, beginning, past))
    .filter((walk) => walk.length > past && (reach === "any exit" ? exits : [reach]).includes(walk.at(-1)!))
    .filter((walk) => !walk.slice(past).some((place) => without.includes(place)))
    .filter((walk) => !walk.slice(1).some((place, index) => without.includes(`${walk[index]} -> ${place}`)))
  const shortest = Math.min(...forbidden.map(({ length }) => length))
  const clauses = [
    ...(after === undefined ? [] : [` after '${after}'`]),
    ...without.map((name, index) => ` ${index === 0 ? "without" : "or"} '${name}'`)
  ].join("")
  return forbidden
    .filter(({ length }) => length === shortest)
    .map((walk) => `rule broken: '${walk.at(-1)}' can be reached${clauses}: ${walk.join(" → ")}`)
}

/** A rule whose `without` is part of its `after` forbids nothing. The compiler finds no path, and `.start` rejects it. */
const unbreakableProblems = ({ after = "", without = [] }: Rule): ReadonlyArray<string> =>
  without
    .filter((name) => after.includes(" -> ") && (name === after || after.endsWith(` -> ${name}`)))
    .map(
      (name) =>
        `a rule can never be broken, because every path after '${after}' includes '${name}': remove that from \`without\``
    )

const json = JSON.stringify

const builderSource = ({ fallback, isRecord, states }: Shape): string => {
  const record = Object.entries(states).map(([name, targets]) => [
    name,
    { to: Object.fromEntries(targets.map((target) => [target, true])) }
  ])
  const places = isRecord
    ? [`.places(${json(Object.fromEntries([...record, ...exits.map((exit) => [exit, {}])]))})`]
    : [
        ...Object.entries(states).map(([name, targets]) => `.state("${name}", Schema.Void, ${json(targets)})`),
        ...exits.map((exit) => `.exit("${exit}")`)
      ]
  return `Workflow.define("Random")${places.join("")}.fallback(${json(fallback)})`
}

const startSource = ({ entries }: Shape): string => `.start("${entries.join('", "')}")`

/** A single name in `without` is written without its list, as users write it. */
const ruleSource = (rule: Rule): string =>
  json(rule.without?.length === 1 ? { ...rule, without: rule.without[0] } : rule)

/** Evaluates the same source that the compiler checks. */
const problemsAtRunTime = (source: string): ReadonlyArray<string> => {
  try {
    new Function("Workflow", "Schema", source)(Workflow, Schema)
    return []
  } catch (error) {
    if (error instanceof WorkflowDefinitionError) return error.problems
    throw error
  }
}

// A `.never` rule forbids certain paths through a workflow's states.
describe.each(seeds)("`.never` rules in random workflows (seed: %i)", async (seed) => {
  const withRules = shapes.chain((shape) =>
    fc.tuple(fc.constant(shape), fc.array(rulesFor(shape), { minLength: 5, maxLength: 5 }))
  )
  const cases = (
    await fc.sample<[Shape, Array<Rule>]>(withRules, { seed, numRuns: 200, plugins: [fc.unbiased()] })
  ).flatMap(([shape, rules]) =>
    rules.map((rule) => ({
      definition: builderSource(shape) + startSource(shape),
      source: `${builderSource(shape)}.never(${ruleSource(rule)})${startSource(shape)}`,
      rule: ruleSource(rule),
      accepted: bruteForce(shape, rule),
      unbreakable: unbreakableProblems(rule)
    }))
  )

  /** Returns the cases for which a check has not reported exactly one of the accepted messages, or has rejected a rule that holds. */
  const disagreements = (reportOf: (index: number) => ReadonlyArray<string>) =>
    cases
      .map(({ accepted, source }, index) => ({ source, accepted, reported: reportOf(index) }))
      .filter(({ accepted, reported }) =>
        accepted.length === 0 ? reported.length > 0 : reported.length !== 1 || !accepted.includes(reported[0]!)
      )

  it("the generated cases include over 200 satisfied rules and over 200 broken ones", () => {
    const broken = cases.filter(({ accepted }) => accepted.length > 0).length
    expect(Math.min(broken, cases.length - broken)).toBeGreaterThan(200)
  })

  // The error must show a shortest forbidden path.
  it("`.start` throws exactly when the workflow has a forbidden path", () => {
    const problems = cases.map(({ source }) => problemsAtRunTime(source))
    const isUnbreakable = (problem: string) => problem.startsWith("a rule can never be broken")
    expect(disagreements((index) => problems[index]!.filter((problem) => !isUnbreakable(problem)))).toEqual([])
    expect(problems.map((list) => list.filter(isUnbreakable))).toEqual(cases.map(({ unbreakable }) => unbreakable))
  })

  describe.each(newest)("type checking with TypeScript %s", (compiler) => {
    let project: string
    beforeAll(() => {
      project = makeProject()
    })
    afterAll(() => rmSync(project, { recursive: true }))

    /** Compiles one line for each case, and returns the rule messages in the errors of a line. Any other error is returned whole. */
    const check = async (lines: ReadonlyArray<string>) => {
      const imports = 'import { Schema } from "effect"; import { Workflow } from "sluice"'
      writeFileSync(join(project, "rules.ts"), [imports, ...lines].join("\n"))
      const diagnostics = await compile(compiler, project, ["rules.ts"], { noEmit: true, noErrorTruncation: true })
      return (index: number) =>
        diagnostics
          .filter(({ line }) => line === index + 2)
          .flatMap(({ text: [first = ""] }) => first.match(/rule broken: [^"]*/g) ?? [first])
    }

    // The error must show a shortest forbidden path.
    it("a definition fails to compile exactly when it has a forbidden path", async () => {
      expect(disagreements(await check(cases.map(({ source }) => source)))).toEqual([])
    })

    // Otherwise the type is `never`.
    it("`Workflow.BrokenRule` resolves to an error message exactly when a path is forbidden", async () => {
      const lines = cases.map(
        ({ definition, rule }) =>
          `{ const D = ${definition}; const holds: never = {} as Workflow.BrokenRule<typeof D, ${rule}> }`
      )
      expect(disagreements(await check(lines))).toEqual([])
    })
  })
})
