import ts from "typescript60"

/** The path that the compiler gives to the program in the editor. */
export const mainFile = "/main.ts"

export const libFolder = "/node_modules/typescript60/lib"

export const compilerOptions = {
  strict: true,
  skipLibCheck: true,
  target: ts.ScriptTarget.ES2023,
  module: ts.ModuleKind.Preserve,
  moduleDetection: ts.ModuleDetectionKind.Force,
  // The program runs in a web worker, which has no DOM.
  lib: ["lib.esnext.d.ts", "lib.webworker.d.ts"],
  types: []
} satisfies ts.CompilerOptions
