/** What the engine concludes from a handler's source text. */
import { expect, it } from "vitest"
import { analyzeContextUsage, fieldsRead } from "../../../../src/core/engine/userCode/sourceAnalysis.ts"

const isHidden = process.env.SLUICE_HIDE_SOURCES === "true"

const compile = (source: string) => new Function(`return ${source}`)()

it("`analyzeContextUsage` assumes that a handler reads every context property if the handler's source code is unavailable", () => {
  const handler = compile("({ to }) => to.Done()")
  expect(analyzeContextUsage(handler).mayRead("run")).toBe(isHidden)
  expect(analyzeContextUsage(handler.bind(undefined)).mayRead("run")).toBe(true)
})

// `undefined` means that the analysis cannot tell which fields are read.
it.each([
  ["({payload:e})=>refund(e.receipt)", ["receipt"]],
  ["async({payload:e,run:t})=>{await refund(e.receipt,t.workKey,e.cents)}", ["receipt", "cents"]],
  ["({payload:$})=>refund($.receipt)", ["receipt"]],
  ["({payload:e})=>t.e(e.receipt,$e,e$)", ["receipt"]],
  ["({payload:e})=>refund(e.receipt,t.map(e=>1))", ["receipt"]],
  ["({payload:e})=>refund(e)", undefined],
  ["({payload:e})=>refund({...e},e.receipt)", undefined],
  ["({payload:e})=>refund(e[t])", undefined],
  ["({payload:e})=>e.refund()", undefined]
])(
  "source analysis finds the payload fields that a minified compensation reads (source code: `%s`)",
  (source, fields) => {
    expect(fieldsRead(compile(source), "payload")).toEqual(isHidden ? undefined : fields)
  }
)
