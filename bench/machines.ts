/**
 * Generates the source code of workflows of any size, to measure how much they cost the TypeScript compiler.
 *
 * To resemble a real workflow, each is a chain of states over ten payload types. Every state leads to the next, every
 * third state may go back, and every second state may fail.
 */

/**
 * Kind of source.
 *
 * - `plain`: handlers are functions.
 * - `record`: as `plain`, with the states and exits declared as a record.
 * - `blocking`: as `plain`, but declared with `Workflow.durable`.
 * - `rules`: as `plain`, with five rules of `.never`.
 * - `shared`: as `plain`, and every state handles a signal with the same `.on`, chained by hand.
 * - `phases`: as `shared`, but each ten states are a phase, which supplies the `.on`.
 * - `effects`: handlers are generators that use services, fail, and catch by tag.
 * - `versions`: as `plain`, with the definition of an older version.
 * - `durable`: as `versions`, with a migration from the older version, and a Layer over a journal.
 */
export type Variant =
  "plain" | "record" | "rules" | "blocking" | "shared" | "phases" | "effects" | "versions" | "durable"

const header = `import { Context, Data, Effect, Schema } from "effect"
import { Workflow } from "sluice"
${Array.from({ length: 10 }, (_, i) => `class P${i} extends Schema.Class<P${i}>("P${i}")({ id: Schema.String, n${i}: Schema.Number }) {}`).join("\n")}
`

const services = Array.from(
  { length: 10 },
  (_, i) => `class Missing${i} extends Data.TaggedError("Missing${i}")<{ readonly id: string }> {}
class Service${i} extends Context.Service<Service${i}, { find(id: string): Effect.Effect<P${i}, Missing${i}> }>()("Service${i}") {}`
).join("\n")

const targetsOf = (i: number, states: number): ReadonlyArray<string> => [
  i === states - 1 ? "Done" : `S${i + 1}`,
  ...(i % 3 === 2 ? [`S${i - 2}`] : []),
  ...(i % 2 === 0 ? ["Failed"] : [])
]

/**
 * Returns the code for a target's payload. States cycle through the ten types, "Failed" takes a string, and "Done"
 * takes nothing.
 */
const payloadOf = (target: string, next: string): string =>
  target === "Failed"
    ? '"no"'
    : target === "Done"
      ? ""
      : `new P${Number(target.slice(1)) % 10}({ id: ${next}, n${Number(target.slice(1)) % 10}: 1 })`

const go = (target: string): string => `to.${target}(${payloadOf(target, "payload.id")})`

const choice = (targets: ReadonlyArray<string>): string =>
  targets.reduceRight(
    (rest, target, i) => (rest === "" ? go(target) : `payload.id === "${i}" ? ${go(target)} : ${rest}`),
    ""
  )

const plainHandler = (i: number, states: number): string =>
  `  S${i}: ({ payload, to }) => ${choice(targetsOf(i, states))}`

const effectsHandler = (i: number, states: number): string => {
  const targets = targetsOf(i, states)
  const k = i % 10
  if (targets.includes("Failed")) {
    const rest = targets.filter((target) => target !== "Failed")
    return `  S${i}: Machine.task("S${i}", function*({ payload, to }) {
    const found = yield* Service${k}.use((_) => _.find(payload.id))
    return found.id === "" ? ${go(rest[0]!)} : ${choice(rest)}
  }).catchTag("Missing${k}", ({ error, to }) => to.Failed(error.id))`
  }
  return `  *S${i}({ payload, to }) {
    const found = yield* Service${k}.use((_) => _.find(payload.id))
    return found.id === "" ? ${go(targets[0]!)} : ${choice(targets)}
  }`
}

/**
 * Splits the chain of `.state` calls into statements of 200, because TypeScript 5.9 and 6.0 overflow their stack on a
 * chain of several hundred calls.
 */
const chunkedChain = (name: string, options: string, calls: ReadonlyArray<string>): string => {
  const chunks = Array.from({ length: Math.ceil(calls.length / 200) }, (_, i) => calls.slice(i * 200, (i + 1) * 200))
  return chunks
    .map((chunk, i) => {
      const last = i === chunks.length - 1
      const base = i === 0 ? `Workflow.define("Machine"${options})` : `part${name}${i - 1}`
      return `${last ? `export class ${name} extends` : `const part${name}${i} =`} ${base}\n${chunk.join("\n")}`
    })
    .join("\n")
}

const table = (
  name: string,
  options: string,
  states: number,
  nameOf: (state: string) => string,
  rules = ""
): string => `${chunkedChain(
  name,
  options,
  Array.from({ length: states }, (_, i) => {
    const targets = targetsOf(i, states).map((target) => `"${nameOf(target)}"`)
    return `  .state("${nameOf(`S${i}`)}", P${i % 10}, [${targets.join(", ")}])`
  })
)}
  .exit("Done", Schema.Void)
  .exit("Failed", Schema.String)${rules}
  .start("S0") {}
`

/**
 * Returns five `.never` rules, one of each form, for a workflow of at least ten states. Each holds, and makes the
 * compiler walk most of the chain.
 */
const fiveRules = (states: number): string => {
  const [beforeLast, last] = [`S${states - 2}`, `S${states - 1}`]
  return `
  .never({ reach: "Done", without: "${last}" })
  .never({ reach: "Done", without: "${beforeLast} -> ${last}" })
  .never({ reach: "any exit", after: "S1 -> S2", without: ["${last}", "Failed"] })
  .never({ reach: "S0", after: "S3" })
  .never({ reach: "Done", after: "S1", without: "${beforeLast}" })`
}

/** Returns the code of a definition that declares its states and exits with `.places`. */
const record = (states: number): string => `export class Machine extends Workflow.define("Machine")
  .places({
${Array.from({ length: states }, (_, i) => {
  const targets = targetsOf(i, states).map((target) => `${target}: true`)
  return `    S${i}: { payload: P${i % 10}, to: { ${targets.join(", ")} } },`
}).join("\n")}
    Done: {},
    Failed: { payload: Schema.String }
  })
  .start("S0") {}
`

/** Returns the name of a state in the previous version. A tenth of the states had another name. */
const olderName = (state: string): string => (/^S\d*5$/.test(state) ? `Old${state}` : state)

const migration = (names: ReadonlyArray<string>): string => `import * as Durable from "sluice/durable"
const migration = Durable.migrate(Older, Machine, {
  states: {
${names.map((name) => `    ${olderName(name)}: ({ payload, to }) => to.${name}(payload)`).join(",\n")}
  }
})
export const live = Durable.layer(machine, { migrations: [migration] })
`

/** Returns a workflow in which every state can be cancelled, either by its own `.on` or by the `.on` of its phase. */
const cancellable = (states: number, hasPhases: boolean): string => {
  const indices = Array.from({ length: states }, (_, i) => i)
  const phases = Array.from({ length: Math.ceil(states / 10) }, (_, i) => indices.slice(i * 10, (i + 1) * 10))
  const declarations = [
    '\n  .signal("Cancel")\n  .exit("Cancelled")',
    ...(hasPhases ? phases : []).map(
      (members, i) => `  .phase("Phase${i}", [${members.map((member) => `"S${member}"`).join(", ")}], ["Cancelled"])`
    )
  ]
  const definition = table("Machine", "", states, (name) => name, declarations.join("\n"))
  const handlers = hasPhases
    ? phases.map(
        (members, i) => `  ...Workflow.phase(Machine, "Phase${i}", {
${members.map((member) => plainHandler(member, states)).join(",\n")}
  }, (step) => step.on(cancel))`
      )
    : indices.map(
        (i) => `  S${i}: Machine.task("S${i}", ({ payload, to }) => ${choice(targetsOf(i, states))}).on(cancel)`
      )
  return `import type { Targets } from "sluice/types"
${header}
${hasPhases ? definition : definition.replaceAll("])\n", ', "Cancelled"])\n')}
const cancel = { Cancel: ({ to }: { to: Targets<typeof Machine, "Cancelled"> }) => to.Cancelled() }
export const machine = Machine.implement({
${handlers.join(",\n")}
})
export const outcome = machine.run(new P0({ id: "", n0: 0 }))
`
}

const toDurable = (source: string): string =>
  source
    .replaceAll(
      /Workflow\.define\("Machine"(?:, \{ (version: \d+) \})?\)/g,
      'Workflow.durable("Machine", { timeout: "7 days", $1 })'
    )
    .replace("machine.run(", "Machine.run(")

/** Returns the source of a module that defines and implements a workflow with this number of states. */
export const machineSource = (states: number, variant: Variant): string => {
  if (variant === "shared" || variant === "phases") return cancellable(states, variant === "phases")
  if (variant === "blocking") return toDurable(machineSource(states, "plain"))
  const indices = Array.from({ length: states }, (_, i) => i)
  if (variant === "durable") {
    const moved = indices.map((i) => `S${i}`).filter((name) => olderName(name) !== name)
    return `${toDurable(machineSource(states, "versions"))}${migration(moved)}`
  }
  const handler = variant === "effects" ? effectsHandler : plainHandler
  const hasVersions = variant === "versions"
  return `${header}${variant === "effects" ? services : ""}
${hasVersions ? table("Older", "", states, olderName) : ""}
${variant === "record" ? record(states) : table("Machine", hasVersions ? ", { version: 2 }" : "", states, (name) => name, variant === "rules" ? fiveRules(states) : "")}
export const machine = Machine.implement({
${indices.map((i) => handler(i, states)).join(",\n")}
})
export const outcome = machine.run(new P0({ id: "", n0: 0 }))
`
}
