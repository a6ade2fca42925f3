/**
 * Builds and recognizes a family of stored names from one template, so that the two cannot disagree. For example,
 * `nameTemplate("signal/<number>/used")(12)` is `signal/12/used`.
 */

/** Any other placeholder lists its alternatives, as in `<first|last>`. */
const patterns: Readonly<Record<string, string>> = { number: "(\\d+)", word: "(\\w+)", text: "(.*)", object: "(\\{.*)" }

type Arguments<Template> = Template extends `${string}<${infer Kind}>${infer Rest}`
  ? [Kind extends "number" ? number : string, ...Arguments<Rest>]
  : []

export interface NameTemplate<Template extends string, Name extends string = string> {
  (...values: Arguments<Template>): Name
  /** Has a group for each placeholder. */
  readonly pattern: RegExp
  matches(name: string): name is Name
}

/** Apart from its placeholders, `template` must have no character that is special in a regular expression. */
export const nameTemplate = <Template extends string, Name extends string = string>(
  template: Template
): NameTemplate<Template, Name> => {
  const pieces = template.split(/<.+?>/)
  const pattern = new RegExp(`^${template.replace(/<(.+?)>/g, (_, kind) => patterns[kind] ?? `(${kind})`)}$`, "s")
  // The cast is safe because `Name` is only a brand for the strings that fit the template.
  const format = (...values: ReadonlyArray<unknown>) =>
    pieces.reduce((name, piece, index) => `${name}${values[index - 1]}${piece}`) as Name
  return Object.assign(format, { pattern, matches: (name: string): name is Name => pattern.test(name) })
}
