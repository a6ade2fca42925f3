/**
 * The ways of writing the same function. By default, it is an inline arrow function, and a later statement checks the
 * type of the whole. A way says what it does differently, or returns `false` for a position where it makes no sense.
 */
import type { Position } from "./positions.ts"
import type { Source } from "./source.ts"

export interface Writing {
  /** Statements that come first. */
  readonly before?: string
  readonly function?: string
  /** `$ENTRY` is the function's entry, `$RIGHT` a correct one with the same key, and `$OTHERS` are the other entries. */
  readonly record?: string
  /** Statements that bind a stage `$` to a constant of that name. `$TYPE` is the stage's true type. */
  readonly entries?: string
  readonly part?: string
  readonly handler?: string
  readonly whole?: string
}

/** `f` is the function under test, and `right` is a correct one. */
export type Way = (f: Source, position: Position, right: Source) => Writing | false

const inline = (f: Source) => `${f.parameters} => ${f.body}`
const generator = (f: Source) => `function* ${f.parameters} ${f.generatorBody}`
const named = (code: string): Writing => ({ before: `const f = ${code};`, function: "f" })

const functions = {
  inline: () => ({}),
  generator: (f, { isPlain, rejects, returns }) =>
    !isPlain && rejects !== "generator" && returns !== "work" && { function: generator(f) },
  async: (f, { isPlain, rejects, returns, wholeType }) =>
    !isPlain &&
    rejects !== "async" &&
    returns !== "work" &&
    wholeType === undefined &&
    f.work === "fine" && { function: `async ${f.parameters} => ${f.result}` },
  "Effect.fn": (f, { isPlain }) => !isPlain && { function: `Effect.fn(${generator(f)})` },
  "Effect.fn with a span": (f, { isPlain }) => !isPlain && { function: `Effect.fn("pay")(${generator(f)})` },
  "Effect.fnUntraced": (f, { isPlain }) => !isPlain && { function: `Effect.fnUntraced(${generator(f)})` },
  decorated: (f) => ({ function: `logged(${inline(f)})` }),
  "named, whole context": (f) => named(`${f.wholeContext} => ${f.body}`),
  "named, own type": (f) => named(`${f.ownType} => ${f.body}`),
  "named, narrowed context": (f) => named(`${f.narrowedContext} => ${f.body}`),
  "inline, own type": (f) => ({ function: `${f.ownType} => ${f.body}` }),
  "annotated return type": (f) => ({ function: `${f.parameters}: ${f.returnType} => ${f.body}` }),
  "function satisfies": (f) => named(`(${inline(f)}) satisfies ${f.ownType} => unknown`),
  "choice of named functions": (f, _, right) => ({
    before: `const f = ${f.ownType} => ${f.body}, g = ${right.wholeContext} => ${right.body};`,
    function: "flag ? g : f"
  }),
  "choice of inline functions": (f, _, right) => ({ function: `flag ? (${inline(f)}) : ${inline(right)}` }),
  "choice of results": (f, _, right) => ({ function: `${f.parameters} => flag ? ${right.body} : ${f.body}` }),
  "function from a generic factory": (f) => ({
    before: `const make = <E, R>(effect: Effect.Effect<number, E, R>) => ${f.ownType} => ${f.bodyWith("effect")};`,
    function: `make(${f.work})`
  })
} satisfies Record<string, Way>

const inRecord =
  (record: string): Way =>
  (_, position) =>
    position.record !== undefined && { record }
const ifOptional =
  (record: string): Way =>
  (_, position) =>
    position.record !== undefined && !position.record.isRequired && { record }

const records = {
  spread: inRecord("{ $OTHERS ...{ $ENTRY } }"),
  "overriding spread": inRecord("{ $OTHERS $RIGHT, ...(flag && { $ENTRY }) }"),
  "choice of records": inRecord("flag ? { $OTHERS $RIGHT } : { $OTHERS $ENTRY }"),
  "optional spread": ifOptional("{ $OTHERS ...(flag && { $ENTRY }) }"),
  "optional entry": ifOptional("flag ? { $OTHERS $ENTRY } : { $OTHERS }")
} satisfies Record<string, Way>

const ofEntries =
  (entries: string): Way =>
  (_, { record }) =>
    record?.type !== undefined && { entries }
const ofPart =
  (part: string): Way =>
  (_, { partType }) =>
    partType !== undefined && { part }
const ofHandler =
  (handler: string): Way =>
  (_, position) =>
    position.handler !== undefined && { handler }

const annotations = {
  "record satisfies": ofEntries("const entries = $ satisfies $TYPE;"),
  "annotated record": ofEntries("const entries: $TYPE = $;"),
  "annotated part": ofPart("const part: $TYPE = $;"),
  "part assigned later": ofPart("const inferred = $; const part: $TYPE = inferred;"),
  "annotated handler": ofHandler("const handler: $TYPE = $;"),
  "handler satisfies": ofHandler("const handler = $ satisfies $TYPE;"),
  "handler assigned later": ofHandler("const inferred = $; const handler: $TYPE = inferred;"),
  "choice of handlers": ofHandler("const handler = flag ? calm : $;"),
  "annotated whole": () => ({ whole: "const whole: $TYPE = $" }),
  "whole satisfies": () => ({ whole: "$ satisfies $TYPE" }),
  "whole as an argument": () => ({ whole: "const use = (_: $TYPE) => {}; use($)" }),
  "factory with a return type": () => ({ whole: "const make = <A>(_: A): $TYPE => $" }),
  "generic factory": (f) =>
    f.work !== "fine" && {
      function: `${f.parameters} => ${f.bodyWith("effect")}`,
      whole: `const make = <E extends ${f.error}, R extends ${f.service}>(effect: Effect.Effect<number, E, R>) => $; const whole = make(${f.work}); const claim: $TYPE = whole`
    }
} satisfies Record<string, Way>

/** Writes the function in one way, and its surroundings in each of the others. */
const combined = (name: keyof typeof functions, surroundings: Record<string, Way>): Record<string, Way> =>
  Object.fromEntries(
    Object.entries(surroundings).map(([other, surround]): [string, Way] => [
      `${other} + ${name}`,
      (f, position, right) => {
        const inner: Writing | false = functions[name](f, position, right)
        const outer = surround(f, position, right)
        return inner && outer && { ...inner, ...outer }
      }
    ])
  )

export const ways: Record<string, Way> = {
  ...functions,
  ...records,
  ...annotations,
  ...combined("named, own type", records),
  // If `Effect.fn` gets no context, its parameter is `any` without an error, whereas an arrow function is rejected.
  ...combined("Effect.fn", {
    ...records,
    "annotated handler": annotations["annotated handler"],
    "annotated whole": annotations["annotated whole"]
  })
}
