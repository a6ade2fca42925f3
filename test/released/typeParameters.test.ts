import { expect, it } from "vitest"
import { compareTypeParameters, type TypeParameters } from "./typeParameters.ts"

const [name, error] = [{ constraint: "string" }, { default: "never" }]

it.each<readonly [string, TypeParameters]>([
  ["Task is gone", {}],
  ["Task: parameter 2 is gone", { Task: [name] }],
  ["Task: parameter 3 is new, and has no default", { Task: [name, error, {}] }],
  ["Task: parameter 2 no longer defaults to never", { Task: [name, {}] }],
  ["Task: parameter 2 now extends Error", { Task: [name, { ...error, constraint: "Error" }] }]
])("the release check reports: %s", (problem, current) =>
  expect(compareTypeParameters({ Task: [name, error] }, current)).toEqual([problem])
)

it("the release check accepts a new type, a new optional parameter, a new default and a removed constraint", () =>
  expect(compareTypeParameters({ Task: [name] }, { Task: [error, error], Step: [name] })).toEqual([]))
