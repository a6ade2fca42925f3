/** `npm run bench -- size` prints how much the library adds to a bundle, minified and gzipped, not counting Effect. */
import { gzipSync } from "node:zlib"
import { rolldown } from "rolldown"

const sizeOf = async (input: string, external: ReadonlyArray<RegExp>): Promise<number> => {
  const bundle = await rolldown({ input, external: [...external], tsconfig: false })
  const { output } = await bundle.generate({ format: "esm", minify: true })
  return gzipSync(output[0].code).length
}

for (const [what, input] of [
  ["everything", "dist/index.js"],
  ["workflows alone", "dist/core/Workflow.js"]
] as const) {
  const [all, own] = [await sizeOf(input, [/^effect/]), await sizeOf(input, [/^effect/, /^ts-pattern/])]
  console.log(`${what}: ${all} bytes with ts-pattern, ${own} without`)
}
console.log(`the smallest program, with Effect: ${await sizeOf("bench/smallest.ts", [])} bytes`)
