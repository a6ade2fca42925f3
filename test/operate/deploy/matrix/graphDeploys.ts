/**
 * Deploys a change to states, branches, timers, children or undos. The old code parks runs in each step and wait, and
 * the new code finishes them, cancels them, or lets them expire.
 */
import { Effect } from "effect"
import { Deploy, type Outcome, oldPublishedFile } from "./Deploy.ts"

export type States = Record<string, readonly [targets: string, handler: string, options?: string] | undefined>

/** The differences from an order that is charged, approved and shipped. All strings are source code. */
export interface Shop {
  readonly states?: States
  readonly more?: string
  readonly declarations?: string
  readonly exits?: string
  readonly start?: string
  /** The cases of a migration from version 1. */
  readonly migration?: string
  readonly child?: string
  readonly isFactory?: boolean
}

export const task = (state: string, what: string, next: string) =>
  `Order.task("${state}", (c) => Effect.as(work("${what}", c), c.to.${next}(c.payload)))`
const joined = (next: string) => `.join(Join.all, (c) => c.to.${next}(c.payload))`
export const split = (state: string, branches: Record<string, string>, next: string, isUndone = true) => {
  const each = (write: (what: string) => string) =>
    `{ ${Object.entries(branches)
      .map(([name, what]) => `${name}: ${write(what)}`)
      .join(", ")} }`
  return `Order.split("${state}", ${each((what) => `(c) => work("${what}", c)`)}).journal(${each(() => "z.string()")})${isUndone ? `.undo(${each(() => "undo")})` : ""}${joined(next)}`
}
export const perform = (state: string, branches: Record<string, string>, next: string, isUndone = true) =>
  `Workflow.perform(Order, "${state}", { ${Object.entries(branches)
    .map(
      ([name, what]) =>
        `${name}: Workflow.activity((_, c) => work("${what}", c), z.string())${isUndone ? ".undo(undo)" : ""}.with(() => 1)`
    )
    .join(", ")} })${joined(next)}`
export const forEach = (
  name: string,
  each = '(c) => work("pack", c, c.item.id)',
  tail = ".journal(z.string()).undo(undo)"
) =>
  `Order.forEach("Pack", () => [{ id: "a", sku: "s-a" }, { id: "b", sku: "s-b" }], ${each}, { name: (c) => ${name} })${tail}${joined("Ship")}`
export const approve = (
  timers = `${remind("1 day")}${expire("7 days")}`,
  signal = "Approval",
  state = "Approve",
  next = "Ship"
) => `Order.wait("${state}", { ${signal}: (c) => c.to.${next}(c.payload) })${timers}`
export function remind(time: string, what = "remind") {
  return `.remind("${what}", "${time}", (c) => Effect.as(work("${what}", c), c.stay()))`
}
export function expire(time: string) {
  return `.after("${time}", (c) => c.to.Expired())`
}
export const call = (child: string, input = "{ n: c.payload }", exit = "Sent") =>
  `Workflow.call(${child}, (c) => (${input}), { ${exit}: (c) => c.to.Done(c.payload) })`
export const child = (
  name: string,
  {
    input = "z.object({ n: z.int() })",
    exit = "Sent",
    version = 1,
    state = "Send",
    what = '"ship", c',
    tail = ".undo(undo)"
  } = {}
) => `
export class ${name} extends Workflow.durable("${name}", { timeout: "30 days", version: ${version} }).state("${state}", ${input}, ["${exit}"]).exit("${exit}").start("${state}") {}
export const ${name.toLowerCase()} = ${name}.implement({ ${state}: ${name}.task("${state}", (c) => Effect.as(work(${what}), c.to.${exit}()))${tail} })`

const base: States = {
  Charge: ['"Approve"', `${task("Charge", "charge", "Approve")}.undo(undo)`],
  Approve: ['"Ship", "Expired"', approve()],
  Ship: ['"Done"', task("Ship", "ship", "Done")]
}

export const shop = ({
  states,
  more = "",
  declarations = '.signal("Approval")',
  exits = '.exit("Done", z.int()).exit("Expired", z.void(), { rollback: true })',
  start = "Charge",
  migration,
  child = "",
  isFactory
}: Shop) => {
  const all = Object.entries({ ...base, ...states }).flatMap(([name, state]) =>
    state ? [[name, ...state] as const] : []
  )
  return `${migration === undefined ? "" : `import { Order1 } from "${oldPublishedFile}"`}${child}
export class Order extends Workflow.durable("Order", { timeout: "60 days", version: ${migration === undefined ? 1 : 2} })
  ${declarations}
${all.map(([name, targets, , options]) => `  .state("${name}", z.int(), [${targets}]${options ? `, ${options}` : ""})`).join("\n")}
  ${exits}
  .start("${start}") {}
export const ${isFactory ? "makeOrder = () =>" : "order ="} Order.implement({\n${all.map(([name, , handler]) => `  ${name}: ${handler}`).join(",\n")}\n})
${migration === undefined ? "" : `export const fromV1 = Durable.migrate(Order1, Order, { ${migration} })`}
${more}`
}

/** The kinds of work that every finished order of this code needs. */
const requiredWork = (code: string): ReadonlyArray<string> =>
  [...new Set([...code.matchAll(/work\("(\w+)"/g)].map(([, what]) => what!))].filter(
    (what) => !what.startsWith("remind")
  )

const endings = { finish: "done", cancel: "cancelled", expire: "undone" }

const runsIn = (places: ReadonlyArray<string>, outcomes: ReadonlyArray<keyof typeof endings>) =>
  places.flatMap((place) => outcomes.map((ending) => ({ id: `${place}-${ending}`, place, ending })))

export const prepareGraphs = (before: Shop, after: Shop): Promise<Deploy> => Deploy.of(shop(before), shop(after))

export const deployGraphs = async (before: Shop, after: Shop): Promise<Outcome> => {
  const [oldCode, newCode] = [shop(before), shop(after)]
  const deploy = await prepareGraphs(before, after)
  const { world } = deploy
  const reminded = runsIn(["reminded"], ["finish", "expire"])
  const waiting = runsIn(["waiting"], ["finish", "cancel", "expire"])
  const working = runsIn(requiredWork(oldCode), ["finish", "cancel"])
  const all = [...reminded, ...waiting, ...working]
  const findHarm = ({ ending, id }: (typeof all)[number], status: string): string | undefined => {
    if (status !== endings[ending]) return `${id} is ${status}`
    const counts = world.inEffect(id)
    const done = Object.keys(counts)
    const repeated = done.find((what) => counts[what]! > 1)
    if (repeated !== undefined) return `${id} repeats ${repeated}`
    if (ending !== "finish") {
      const undoable = [...world.undoneWork, ...(/"charge".*undo/.test(oldCode) ? ["charge"] : [])]
      const left = done.find((what) => undoable.includes(what))
      return left && `${id} does not undo ${left}`
    }
    const skipped = requiredWork(oldCode).find(
      (what) => requiredWork(newCode).includes(what) && !done.some((one) => one.startsWith(what))
    )
    return skipped && `${id} skips ${skipped}`
  }
  const harms = await deploy.playReleases(function* (old, now) {
    for (const { id } of reminded) yield* old.start(id, 1)
    yield* old.work("36 hours")
    for (const { id } of waiting) yield* old.start(id, 1)
    for (const { id, place } of working) {
      world.unanswered.add(`${id} ${place}`)
      yield* old.start(id, 1)
      yield* old.signal(id, "Approval")
    }
    yield* old.work("1 second")
    for (const { id, place } of working) if (!world.hasRequested(id, place)) throw new Error(`${id} is not parked`)
    world.unanswered.clear()
    for (const { ending, id } of all) if (ending === "cancel") yield* Effect.exit(now.cancel(id))
    yield* now.work("2 days")
    const approval = /\.signal\("(\w+)"/.exec(newCode)![1]!
    for (const { ending, id } of [...reminded, ...waiting])
      if (ending === "finish") yield* Effect.exit(now.signal(id, approval))
    yield* now.work("14 days")
    return yield* Effect.forEach(all, (run) => Effect.map(now.statusOf(run.id), (status) => findHarm(run, status)))
  })
  return { harms: harms.filter((harm) => harm !== undefined), check: await deploy.check() }
}
