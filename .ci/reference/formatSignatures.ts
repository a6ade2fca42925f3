/** Breaks the lines of signatures with Biome, so that they fit the manual's column. */
import { execFileSync } from "node:child_process"
import { join } from "node:path"
import { root } from "./program.ts"

const isDeclaration = (signature: string): boolean => /^(class|const|interface|type) /.test(signature)

/** Returns the formatted version of each signature. They are formatted as one file, because each process takes time. */
export const formatSignatures = (signatures: ReadonlyArray<string>): ReadonlyMap<string, string> => {
  // Biome needs valid TypeScript, so each signature gets a wrapper, which is removed again below.
  const input = signatures
    .map((text) => `${isDeclaration(text) ? "declare namespace" : "interface"} _ {\n${text}\n}\n`)
    .join("")
  const biome = join(root, "node_modules/@biomejs/biome/bin/biome")
  const output = execFileSync(
    process.execPath,
    [biome, "format", "--stdin-file-path=signatures.ts", "--line-width=98"],
    { cwd: root, encoding: "utf8", input }
  )
  const bodies = Array.from(output.matchAll(/ _ \{\n(.*?)\n\}$/gms), ([, body]) =>
    body!.replace(/^ {2}/gm, "").replace(/^(interface .*) \{\}$/s, "$1")
  )
  return new Map(signatures.map((text, index) => [text, bodies[index]!]))
}
