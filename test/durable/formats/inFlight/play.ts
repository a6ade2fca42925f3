/** Plays the situations. 0.12.0 has executed this file too, so that both releases get the same treatment. */
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { type Action, type Situation, situations } from "./situations.ts"

interface Context {
  readonly run: { readonly idempotencyKey: string; readonly workKey?: string }
}

/** Each situation's requests and its runs' statuses, by the id of its first run. */
export type Story = Record<string, { readonly requests: ReadonlyArray<string>; readonly runs: ReadonlyArray<string> }>

export const service = { isUpgraded: true, requests: [] as Array<{ id: string; what: string; line: string }> }

const situationOf = (id: string): Situation => {
  const [workflow, name] = id.split("-")
  return situations[workflow!]![name!]!
}

/** `Order-forked+fork/abc/0` belongs to `Order-forked`. */
const firstRunOf = (keyOrId: string): string => keyOrId.split(/[/+]/)[0]!

export const request = ({ run }: Context, what: string): Effect.Effect<void, string> =>
  Effect.suspend(() => {
    const { idempotencyKey, workKey } = run
    const id = firstRunOf(idempotencyKey)
    const isOfWork = workKey !== undefined && !what.startsWith("voucher")
    service.requests.push({ id, what, line: `${what}: ${idempotencyKey}${isOfWork ? ` of ${workKey}` : ""}` })
    const count = service.requests.filter((other) => other.id === id && other.what === what).length
    const exactNames = [`${what}#${count}`, `${what}@${/\.(\w+)\//.exec(idempotencyKey)?.[1]}`]
    const isIn = (names: ReadonlyArray<string> = []) =>
      names.some((name) => what.startsWith(name) || exactNames.includes(name))
    const { alwaysFails, fails, failsOnce, hangs } = situationOf(id)
    if (!service.isUpgraded && isIn(hangs)) return Effect.never
    const isDown = isIn(alwaysFails) || (!service.isUpgraded && (isIn(fails) || (count === 1 && isIn(failsOnce))))
    if (!isDown) return Effect.void
    // A child fails late enough for its sibling to have paid.
    return Effect.delay(Effect.fail(`${what} is down`), fails?.[0]?.includes("@") ? "8 seconds" : 0)
  })

/** The list of a forEach. */
export const itemsOf = (id: string): ReadonlyArray<string> =>
  service.isUpgraded && id.endsWith("-shrunk") ? ["b", "c", "d"] : ["a", "b", "c"]

/** Goes on after a minute even if the condition is still false, because the story then shows what went wrong. */
const until = <E, R>(holds: Effect.Effect<boolean, E, R>) =>
  Effect.timeoutOption(Effect.repeat(Effect.delay(holds, "100 millis"), { until: Boolean }), "1 minute")

/** The definitions are only known by name here. */
const call = (method: string, ...args: ReadonlyArray<unknown>): Effect.Effect<void> =>
  Reflect.get(Durable, method)(...args)

const perform = (definition: object, id: string, action: Action, index: string) => {
  const [verb, ...words] = action.split(" ")
  const name = words.join(" ")
  const run = Durable.Journal.use((journal) => journal.find(id.split("-")[0]!, id))
  switch (verb) {
    case "asks":
      return until(Effect.sync(() => service.requests.some((sent) => sent.id === id && sent.what.startsWith(name))))
    case "is":
      return until(Effect.map(run, (found) => found?.status === name))
    case "in":
      return until(Effect.map(run, (found) => found?.visit.place === name && found.status === "waiting"))
    case "rests":
      return Effect.sleep("1500 millis")
    case "signal":
      return call("signal", definition, id, { signal: name, id: index }).pipe(
        Effect.provideService(Durable.Operator, "ada")
      )
    case "fork":
      return call("fork", definition, id, { from: 4, id: `${id}+fork` })
    default:
      return call(action, definition, id)
  }
}

const allRuns = Durable.Journal.use((journal) => journal.list({}, undefined, 1000))

/** Describes the stored runs of some workflows. `~` stands for the id of the first run and its keys' random prefix. */
export const storyOf = (workflows: ReadonlyArray<string>) =>
  Effect.map(allRuns, (runs): Story => {
    const firstRuns = runs.filter(({ id, workflow }) => workflows.includes(workflow) && id === firstRunOf(id))
    const entries = firstRuns.map(({ id, origin }) => {
      const family = runs.filter((run) => firstRunOf(run.id) === id)
      const fork = family.find((run) => run.id === `${id}+fork`)?.origin ?? origin!
      const shorten = (line: string) =>
        line
          .replaceAll(origin!, "~")
          .replaceAll(fork, "~fork")
          .replace(/signal\/\d+/g, "signal/N")
      const requests = service.requests.filter((sent) => sent.id === id).map(({ line }) => shorten(line))
      const statuses = family.map((run) =>
        shorten(`${run.id === id ? "~" : run.id} is ${run.status} in ${run.visit.place}`)
      )
      return [id, { requests: requests.sort(), runs: statuses.sort() }] as const
    })
    return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)))
  })

const hasSettled = (id: string) =>
  Effect.map(allRuns, (runs) =>
    runs.every(
      (run) =>
        firstRunOf(run.id) !== id ||
        run.id.endsWith("+fork") ||
        ["done", "undone", "failed", "cancelled", "blocked"].includes(run.status)
    )
  )

/** Plays one phase of all the situations of some workflows, concurrently. The runs in `begun` have had its first action. */
export const playRuns = (
  definitions: Readonly<Record<string, object>>,
  phase: "before" | "whileDown" | "after",
  begun: ReadonlyArray<string> = []
) => {
  const playOne = Effect.fnUntraced(function* (definition: object, id: string) {
    if (phase === "before") yield* call("start", definition, undefined, { id })
    for (const [i, action] of (situationOf(id)[phase] ?? []).slice(begun.includes(id) ? 1 : 0).entries())
      yield* perform(definition, id, action, `${phase} ${i}`)
    if (phase === "after") yield* until(Effect.delay(hasSettled(id), "400 millis"))
  })
  const all = Object.entries(definitions).flatMap(([workflow, definition]) =>
    Object.keys(situations[workflow]!).map((name) => playOne(definition, `${workflow}-${name}`))
  )
  return Effect.all(all, { concurrency: "unbounded" }).pipe(Effect.andThen(storyOf(Object.keys(definitions))))
}

/** Reads all that is stored about each run. Returns the story, and the operator of each signal that names one. */
export const readEveryRun = Effect.gen(function* () {
  const journal = yield* Durable.Journal
  const operators: Array<string> = []
  for (const { id, key, workflow } of yield* allRuns) {
    yield* Effect.all([journal.find(workflow, id), journal.inbox([key]), journal.toUndo(key, undefined, 99)])
    yield* Effect.all([journal.visits(key, 0, 99), journal.past(key), journal.over(key)])
    operators.push(...(yield* journal.namedSignals(key)).map(({ by }) => by))
  }
  return { story: yield* storyOf(Object.keys(situations)), operators }
})
