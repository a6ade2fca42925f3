/** Code for a missing migration, with a function for each part of a run that the present version cannot read. */
import type { Graph } from "../../core/graph/Graph.ts"
import type { Problem } from "./compareDefinition.ts"
import { classNameOf } from "./publishedDefinitions.ts"

/** Writes a migration for some problems. `definition` is the exported name of the present definition. */
export const writeMigration = (
  before: Graph,
  now: Graph,
  definition: string,
  problems: ReadonlyArray<Problem>
): string => {
  const isThere = (name: string) => now.places.some((place) => place.name === name)
  const state = ({ name }: Problem): string =>
    isThere(name)
      ? `${name}: ({ payload, to }) => to.${name}({ ...payload /* and what is new */ })`
      : `${name}: ({ payload, to }) => to./* the state where its runs continue */(payload)`
  const value = (key: string) => (): string => `({ ${key} }) => ({ ...${key} /* and what is new */ })`
  const named = (key: string) => (problem: Problem) => `${problem.name}: ${value(key)()}`
  const sections = [
    ["input", "input", value("input")],
    ["state", "states", state],
    ["signal", "signals", named("payload")],
    ["cell", "cells", named("value")],
    ["step", "undo", ({ name }: Problem) => `${name}: ({ payload, target }) => /* the effect that undoes the step */`]
  ] as const
  // The function for a state also converts the payloads of the steps that led to this state.
  const unsolved = problems.filter(
    ({ kind, part }) => kind !== "step" || !problems.some((other) => other.kind === "state" && other.name === part)
  )
  const cases = sections.flatMap(([kind, section, write]) => {
    const lines = [...new Set(unsolved.filter((problem) => problem.kind === kind).map(write))]
    if (lines.length === 0) return []
    return [section === "input" ? `  input: ${lines[0]}` : `  ${section}: {\n    ${lines.join(",\n    ")}\n  }`]
  })
  return [
    `export const fromV${before.version} = Durable.migrate(${classNameOf(before)}, ${definition}, {`,
    cases.join(",\n"),
    "})"
  ].join("\n")
}
