/** Crosses the mistakes, positions and ways. Each program is one line, so that an error's line identifies it. */
import { type Behaviour, correct, mistakes } from "./mistakes.ts"
import { implement, type Position, positions } from "./positions.ts"
import { sourceOf } from "./source.ts"
import { type Way, ways } from "./ways.ts"

export interface Cell {
  readonly position: string
  readonly mistake: string
  readonly way: string
  /** A program that must not compile, and the same program without the mistake. */
  readonly wrong: string
  readonly twin: string
}

/** The first line of each file of programs. */
export const imports = [
  'import { Effect, type Layer, Schema } from "effect"',
  'import type { SqlClient, SqlError } from "effect/sql"',
  'import { type CompensationFailed, Join, type PollExhausted, type Rejected, Workflow } from "sluice"',
  'import * as Durable from "sluice/durable"',
  'import * as Memory from "sluice/durable/memory"',
  'import * as Guard from "sluice/guard"',
  'import * as Observer from "sluice/observer"',
  'import { open, type Runs } from "sluice/promise"',
  'import * as Scheduler from "sluice/scheduler"',
  'import * as Testing from "sluice/testing"',
  'import type * as T from "sluice/types"',
  'import { Bank, Busy, Child, Down, DurableOrder, Mail, NextOrder, Order, PhasedOrder, Ship } from "./fixture.ts"',
  'import { bank, busy, calm, done, down, durable, each, failing, fine, flag } from "./fixture.ts"',
  'import { input, logged, lost, mail, mailLayer, nextDone, order, phased, split } from "./fixture.ts"',
  "type D = typeof Order"
].join("; ")

const fill = (template: string, code: string) => template.replace(/\$(?![A-Z])/, () => code)

const write = (position: Position, way: Way, change: Partial<Behaviour>): string | undefined => {
  const source = sourceOf(position, { ...correct, ...change })
  const right = sourceOf(position, correct)
  const writing = way(source, position, right)
  if (writing === false) return undefined

  const { around = "$", record } = position
  const statements = [position.before ?? "", writing.before ?? ""]
  let code = fill(around, writing.function ?? `${source.parameters} => ${source.body}`)
  const addStage = (name: string, template: string | undefined, binding: string | undefined, type = "") => {
    code = fill(template ?? "$", code)
    if (binding === undefined) return
    statements.push(fill(binding, code).replace("$TYPE", type))
    code = name
  }
  const entries =
    record &&
    (writing.record ?? "{ $OTHERS $ENTRY }")
      .replaceAll("$OTHERS", record.others ?? "")
      .replace("$RIGHT", `${record.key}: ${fill(around, `${right.wholeContext} => ${right.body}`)}`)
      .replace("$ENTRY", `${record.key}: $`)

  addStage("entries", entries, writing.entries, record?.type)
  addStage("part", position.part, writing.part, position.partType)
  addStage("handler", position.handler, writing.handler, 'T.Handler<D, "Pay", "Done", $E, $R>')
  addStage(
    "whole",
    position.whole ?? implement,
    writing.whole ?? "const whole = $; const claim: $TYPE = whole",
    position.wholeType ?? "Workflow.Workflow<D, $E, $R>"
  )
  return `{ ${statements.join(" ")} }`
    .replaceAll(
      "$E",
      ["Busy", position.error, writing.function?.startsWith("async") && "Rejected"].filter(Boolean).join(" | ")
    )
    .replaceAll("$R", ["Mail", position.service].filter(Boolean).join(" | "))
}

export const cells: ReadonlyArray<Cell> = Object.entries<Position>(positions).flatMap(([positionName, position]) =>
  Object.entries(mistakes)
    .filter(([, { aspect }]) => position.aspects?.includes(aspect) ?? true)
    .flatMap(([mistakeName, mistake]) =>
      Object.entries(ways).flatMap(([wayName, way]) => {
        const wrong = write(position, way, mistake.wrong)
        const twin = write(position, way, mistake.twin)
        return wrong && twin ? [{ position: positionName, mistake: mistakeName, way: wayName, wrong, twin }] : []
      })
    )
)
