/** `npm run bench -- size` prints how much the library adds to a bundle, minified and gzipped, with and without Effect. */
import { gzipSync } from "node:zlib"
import { rolldown } from "rolldown"

/** Node's own modules, and the optional package that draws diagrams. */
const neverBundled = [/^node:/, /^@hpcc-js/]

const sizeOf = async (input: string, external: ReadonlyArray<RegExp>): Promise<number> => {
  const bundle = await rolldown({ input, external: [...neverBundled, ...external], tsconfig: false })
  const { output } = await bundle.generate({ format: "esm", minify: true, codeSplitting: false })
  return gzipSync(output[0].code).length
}

for (const [what, input] of [
  ["workflows alone", "dist/core/Workflow.js"],
  ["the entry point `sluice`", "dist/index.js"],
  ["that, with durable runs and SQLite", "bench/durableExports.ts"]
] as const) {
  const [all, own] = [await sizeOf(input, [/^effect/]), await sizeOf(input, [/^effect/, /^ts-pattern/])]
  console.log(`${what}: ${all} bytes with ts-pattern, ${own} without`)
}
console.log(`the smallest program, with Effect: ${await sizeOf("bench/smallest.ts", [])} bytes`)
