/** What the engine concludes from a handler's source text. */
import { expect, it } from "vitest"
import { analyzeContextUsage } from "../../../../src/core/engine/userCode/sourceAnalysis.ts"

const isHidden = process.env.SLUICE_HIDE_SOURCES === "true"

const compile = (source: string) => new Function(`return ${source}`)()

it("`analyzeContextUsage` assumes that a handler reads every context property if the handler's source code is unavailable", () => {
  const handler = compile("({ to }) => to.Done()")
  expect(analyzeContextUsage(handler).mayRead("run")).toBe(isHidden)
  expect(analyzeContextUsage(handler.bind(undefined)).mayRead("run")).toBe(true)
})
