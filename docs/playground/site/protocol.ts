/** What the build, the page and its two workers need to agree on. */

/** The packages that a program may import. */
export const importableModules = [
  "effect",
  "sluice",
  "sluice/durable",
  "sluice/durable/memory",
  "sluice/promise",
  "ts-pattern",
  "zod"
] as const

/** The large files, which the page downloads itself in order to show progress. */
export const downloads = { compiler: "compiler.js", declarations: "declarations.json", runner: "runner.js" } as const

export interface Example {
  readonly title: string
  readonly source: string
  /** The end of the URL that opens it, such as `#example=race`. */
  readonly fragment: string
  /** The page of the manual that it comes from, without an extension. */
  readonly page?: string
}

export interface BuildInfo {
  readonly examples: ReadonlyArray<Example>
  readonly guidePrograms: ReadonlyArray<Example>
  /** Absent if the playground is built without the manual. */
  readonly manualUrl: string | undefined
  /** The uncompressed size of all `downloads`. `Content-Length` cannot be used, because it counts compressed bytes. */
  readonly downloadBytes: number
}

/** A range of offsets in the program. */
interface Span {
  readonly from: number
  readonly to: number
}

export interface Problem extends Span {
  readonly message: string
}

export interface Hover extends Span {
  readonly signature: string
  readonly documentation: string
}

/** The compiler's methods, and what each returns. */
export interface CompilerResults {
  readonly check: ReadonlyArray<Problem>
  readonly complete: ReadonlyArray<{ readonly label: string; readonly type: string; readonly sortText: string }>
  readonly hover: Hover | undefined
  readonly emit: string
}

/** The declarations are sent once, first. Each request comes with a port, which receives its `CompilerReply`. */
export type ToCompiler =
  | { readonly declarations: Blob }
  | { readonly method: keyof CompilerResults; readonly source: string; readonly position: number }

export type CompilerReply<Result> = { readonly result: Result } | { readonly error: string }

export type ToRunner =
  | { readonly _tag: "Run"; readonly code: string; readonly widthPixels: number }
  | { readonly _tag: "Press"; readonly label: string }

export const showsOpenWork = (timelineSvg: string): boolean => timelineSvg.includes(">in progress<")

export type FromRunner =
  | { readonly _tag: "Heartbeat" }
  | { readonly _tag: "Output"; readonly line: string }
  | { readonly _tag: "Buttons"; readonly labels: ReadonlyArray<string> }
  /** A stopped worker cannot draw, so each picture comes with the one to show if the program is stopped. */
  | { readonly _tag: "Diagram" | "Timeline"; readonly svg: string; readonly svgIfStopped: string | undefined }
  | { readonly _tag: "Status"; readonly text: string }
  | { readonly _tag: "Ended"; readonly text: string }
  /** The page sends this in the name of a worker that it has stopped. */
  | { readonly _tag: "Unresponsive"; readonly text: string }
