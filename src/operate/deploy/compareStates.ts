/**
 * Finds the changes to handlers and transitions that let a run continue, but may make it repeat or skip work. A state
 * that a migration renames keeps its runs' idempotency keys and timers, so it is compared with the state that replaces it.
 */
import { Array, Record, Result } from "effect"
import type { GraphPlace } from "../../core/graph/Graph.ts"
import { codecsOf } from "../../durable/encoding/codecs.ts"
import type { DeployedWorkflow } from "../../durable/versions/DryRun.ts"
import { Migrations } from "../../durable/versions/Migrations.ts"
import { changedChildCalls, replacedChildren, unsafeChanges } from "./changedHandlers.ts"
import type { Finding } from "./Finding.ts"
import { omittedDetails, type Published, toPublished } from "./publishedDefinitions.ts"
import { findTrades, type Trade } from "./reorderedStates.ts"
import { samplesOf } from "./ruledSamples.ts"

interface Findings {
  readonly unsafe: ReadonlyArray<Finding>
  readonly warnings: ReadonlyArray<Finding>
}

/** The new names of each renamed state. There can be several, because a migration may choose by the payload. */
type NewNames = ReadonlyMap<string, ReadonlyArray<string>>

export const compareStates = (published: Published, deployed: DeployedWorkflow): Findings => {
  const { graph } = deployed
  const { moves: movedRuns, newNames } = followMigrations(published, deployed)
  const handlers = underNewNames(published.handlers, newNames)
  const moves = changedChildCalls(handlers, underNewNames(published.children ?? {}, newNames), graph)
  const otherChildren = replacedChildren(underNewNames(published.childNames ?? {}, newNames), graph)
  const changes = [...unsafeChanges(handlers, graph), ...(published.children ? moves : []), ...otherChildren].map(
    atState
  )
  const possibleMoves = (published.children ? [] : moves).map(({ name, problem }) => ({
    name,
    problem: `the published file lists no child workflows. If this call is new, ${problem}`
  }))
  const reordered = compareOrder(published, deployed, newNames)
  const [unsafe, accepted] = published.graph.version === graph.version ? [changes, []] : [[], changes]
  return {
    unsafe: [...unsafe, ...reordered.unsafe],
    warnings: [
      ...[
        ...renamedDeadlines(published, deployed, newNames),
        ...possibleMoves,
        ...describeMoves(movedRuns, deployed)
      ].map(atState),
      ...accepted,
      ...reordered.warnings
    ]
  }
}

const atState = (change: Pick<Finding, "name" | "problem">): Finding => ({ kind: "state", ...change })

/**
 * A migration does not declare where it sends a state's runs, so we ask it with samples. `moves` lists the states from
 * which it takes runs to a different state, rather than to the same state under a new name.
 */
const followMigrations = (published: Published, { graph, migrations }: DeployedWorkflow) => {
  const { places, version } = published.graph
  const chain = new Migrations(graph, migrations, codecsOf(graph))
  const newNames = new Map<string, ReadonlyArray<string>>()
  const moves = new Map<string, ReadonlyArray<string>>()
  for (const { name: place, payload: schema } of places) {
    if (!hasMigrationFunction(migrations, version, place)) continue
    const results = samplesOf(schema, omittedDetails(published, "payload", place).rules).map((payload) => {
      const visit = { seq: 0, at: 0, place, payload, version }
      return Result.try(() => ({ target: chain.migrateVisit(visit).place, isMove: chain.movesToAnotherState(visit) }))
    })
    for (const { isMove, target } of Array.getSuccesses(results)) {
      const targets = isMove ? moves : newNames
      if (target !== place) targets.set(place, Array.union(targets.get(place) ?? [], [target]))
    }
  }
  return { newNames, moves }
}

const hasMigrationFunction = (migrations: DeployedWorkflow["migrations"], version: number, state: string): boolean =>
  migrations.some(({ cases, from }) => from.version >= version && Object.hasOwn(cases.states ?? {}, state))

const describeMoves = (moves: ReadonlyMap<string, ReadonlyArray<string>>, { graph }: DeployedWorkflow) =>
  [...moves].flatMap(([name, targets]) =>
    graph.places
      .filter((place) => place.kind === "state" && targets.includes(place.name))
      .map((place) => ({
        name,
        problem: `the migration moves its runs to '${place.name}', where they get new idempotency keys, so they may repeat work or be blocked`
      }))
  )

const namesOf = (state: string, newNames: NewNames): ReadonlyArray<string> => newNames.get(state) ?? [state]

const underNewNames = <A>(byState: Readonly<Record<string, A>>, newNames: NewNames): Readonly<Record<string, A>> =>
  Object.fromEntries(
    Object.entries(byState).flatMap(([state, data]) => namesOf(state, newNames).map((name) => [name, data]))
  )

/** Warns of each renamed state with a `since: "first"` timer, because only a run's history links the two names. */
const renamedDeadlines = ({ handlers }: Published, { graph }: DeployedWorkflow, newNames: NewNames) => {
  const countsFromFirstEntry = ({ work }: GraphPlace) =>
    work !== undefined &&
    [work, ...work.policies, ...(graph.policies ?? [])].some((timer) => "since" in timer && timer.since === "first")
  return [...newNames]
    .filter(([name]) => handlers[name] === undefined || handlers[name].timers)
    .flatMap(([name, names]) =>
      graph.places
        .filter((place) => names.includes(place.name) && countsFromFirstEntry(place))
        .map((place) => ({
          name,
          problem: `its \`since: "first"\` deadline starts again in '${place.name}' if a run's history lacks its steps in '${name}', because of \`keep.visits\` or an earlier fork: keep the name if you have such runs`
        }))
    )
}

const compareOrder = (
  published: Published,
  { graph, migrations, specs }: DeployedWorkflow,
  newNames: NewNames
): Findings => {
  const { entries, places, version } = published.graph
  const rename = (states: ReadonlyArray<string>) => states.flatMap((state) => namesOf(state, newNames))
  const trades = findTrades(
    {
      entries: rename(entries),
      places: places.flatMap((place) =>
        rename([place.name]).map((name) => ({ ...place, name, targets: rename(place.targets) }))
      )
    },
    graph
  )
  if (trades.length === 0) return { unsafe: [], warnings: [] }
  const compensatedIn = ({ compensated, undone }: Published) => Record.keys({ ...compensated, ...undone })
  const compensated = [...rename(compensatedIn(published)), ...compensatedIn(toPublished(graph, specs))]
  const renamed = [...newNames.values()].flat()
  const isMigrated = (state: string) => hasMigrationFunction(migrations, version, state)
  // A new version accepts the change, unless a rename required that version anyway. A migration that does more than
  // rename one of the states may be there to protect the runs.
  const isAccepted = (states: ReadonlyArray<string>) =>
    !states.some((state) => renamed.includes(state)) || states.some(isMigrated)
  // Even then, a state without a compensation may only read, and then its position does not matter.
  const isUnsafe = ({ areBothRequired, first, second }: Trade) =>
    version === graph.version ||
    (areBothRequired && [first, second].some((state) => compensated.includes(state)) && !isAccepted([first, second]))
  return {
    unsafe: describeTrades(trades.filter(isUnsafe)),
    warnings: describeTrades(trades.filter((trade) => !isUnsafe(trade)))
  }
}

const describeTrades = (trades: ReadonlyArray<Trade>): ReadonlyArray<Finding> =>
  Array.dedupe(trades.map(({ first }) => first)).map((name) => {
    const others = trades.flatMap(({ first, second }) => (first === name ? `'${second}'` : []))
    return {
      kind: "state",
      name,
      problem: `it now comes after ${others.join(" and ")}, so runs in ${others.join(" or ")} may repeat '${name}', and runs in '${name}' may skip ${others.join(" and ")}`,
      isReordered: true
    }
  })
