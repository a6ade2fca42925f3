/** Parses the event tables in the documentation, and generates the tests that check them against real runs. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, type Scope } from "effect"
import type { RunEvent } from "sluice/types"
import { eventsOf, step, told } from "../../../support/events.ts"
import { problemsOf } from "../../../support/wellFormed.ts"

/** Splits a Markdown file at its headings, and returns each heading with the table rows below it. */
const sectionsOf = (page: string) =>
  readFileSync(join(import.meta.dirname, page), "utf8")
    .split(/^#+ /m)
    .map((section) => {
      const [heading = "", ...lines] = section.split("\n")
      // A table's first two lines are its header and the separator.
      const rows = lines.filter((line) => line.startsWith("|")).slice(2)
      return { heading, rows: rows.map(cellsOf) }
    })

const cellsOf = (row: string): ReadonlyArray<string> =>
  row
    .split("|")
    .slice(1, -1)
    .map((cell) => cell.trim())

const codeIn = (cell = ""): ReadonlyArray<string> => [...cell.matchAll(/`([^`]+)`/g)].map(([, code]) => code!)

/** The documented fields of each event type. */
export const fields: ReadonlyMap<string, ReadonlyArray<string>> = new Map(
  sectionsOf("../../../../docs/reference/events.md")
    .filter(({ heading }) => heading === "Events")
    .flatMap(({ rows }) => rows.map(([event, carries]) => [codeIn(event)[0]!, codeIn(carries)] as const))
)

/** A row of `event-order.md`: the heading of its section, the scenario, and the expected events in order. */
interface Order {
  readonly of: string
  readonly what: string
  readonly steps: ReadonlyArray<string>
}

/** The rows of all the tables in `event-order.md`. */
export const orders: ReadonlyArray<Order> = sectionsOf("event-order.md").flatMap(({ heading, rows }) =>
  rows.map(([what = "", steps]) => ({ of: heading, what, steps: codeIn(steps) }))
)

/** A test case for one row of the table. */
export interface Row {
  readonly what: string
  /** Distinguishes several test cases for the same row. */
  readonly by?: string
  readonly run: Effect.Effect<unknown, unknown, Scope.Scope>
  /** Every event that the run is expected to emit. */
  readonly told: ReadonlyArray<string>
  /** The state whose step the row describes. Defaults to `Work`. */
  readonly visit?: string
}

/** Generates the tests for the section with the heading `of`. `rows` must cover every row of its table, in order. */
export const holdRows = (of: string, rows: ReadonlyArray<Row>): void => {
  const held = orders.filter((order) => order.of === of)

  it(`a test exists for every event sequence in \`event-order.md\` (section: ${of})`, () => {
    expect([...new Set(rows.map(({ what }) => what))]).toEqual(held.map(({ what }) => what))
  })

  const named = rows.map((row) => ({ ...row, name: row.by === undefined ? row.what : `${row.what}, by ${row.by}` }))
  it.effect.each(named)(
    `a run emits its events in the order that \`event-order.md\` documents (table row: ${of} / $name)`,
    ({ run, told: expected, visit = "Work", what }) =>
      Effect.gen(function* () {
        const events = yield* eventsOf(Effect.scoped(run))
        expect(events.map(told)).toEqual(expected)
        expect(stepsOf(events, visit)).toEqual(held.find((order) => order.what === what)?.steps)
        expect(problemsOf(events)).toEqual([])
        expect(events.flatMap(undocumented)).toEqual([])
      })
  )
}

/** Returns the events after the given state is entered, up to the next state or the end of the run. */
const stepsOf = (events: ReadonlyArray<RunEvent>, visit: string): ReadonlyArray<string> => {
  const entries = events.filter((event) => event._tag === "StateEntered")
  const entered = entries.find(({ state }) => state === visit)
  const next = entries.find(
    (event) => event.workflow === entered?.workflow && events.indexOf(event) > events.indexOf(entered)
  )
  return events
    .slice(
      entered === undefined ? 0 : events.indexOf(entered) + 1,
      next === undefined ? undefined : events.indexOf(next)
    )
    .filter(({ _tag }) => _tag !== "Signalled")
    .map((event) => (event.workflow === entered?.workflow ? step(event) : `${event.workflow}: ${step(event)}`))
}

const commonFields = ["_tag", "workflow", "runId", "time", "state"]

/** Returns the fields of an event that the documentation does not mention. */
const undocumented = (event: RunEvent): ReadonlyArray<string> =>
  Object.keys(event)
    .filter((field) => !commonFields.includes(field) && !fields.get(event._tag)?.includes(field))
    .map((field) => `${event._tag}.${field}`)
