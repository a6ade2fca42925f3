/** Checks of the names in a definition. */

/** Message for a name that is not a literal. */
type WideName = "a name has the type string: write a literal, such as 'Paid'"

/** `N` itself if it is a literal, otherwise a message. */
export type Literal<N extends string> = string extends N ? WideName : N

/**
 * `N` itself if it is a new name for a state or exit, otherwise a message.
 *
 * After a name that is any `string`, which has an error of its own, every other name counts as new. The type repeats `Literal` and `Twice`,
 * because each further type costs the compiler time for every state.
 */
export type NewPlace<N extends string, Places extends string> = N extends Places
  ? string extends Places
    ? N
    : `'${N}' is declared twice`
  : string extends N
    ? WideName
    : N

/** Message for a signal, an event or a tag that is declared twice. `N` itself after a name that is any `string`. */
export type Twice<N extends string, Names extends string, Kind extends string> = string extends Names
  ? N
  : `the ${Kind} '${N}' is declared twice`

/** Texts that cannot name a state or an exit. `*` stands for any state, and no object literal has a property `__proto__` of its own. */
export type Reserved = "" | "*" | "__proto__"

/** Messages for names that a state or an exit cannot have. */
export type ReservedName<N extends string> = N extends string
  ? `'${N}' cannot be the name of a state or an exit`
  : never

/** The name that a key of a record stands for: `{ 1: ... }` has the property "1". */
export type NameOf<Key> = Key extends number ? `${Key}` : Key

/**
 * Type of a property `N` that every object inherits, such as `constructor`. Without it, a record type with an optional `constructor` would
 * reject a record that has none.
 */
export type Inherited<N> = N extends keyof Object ? Function : never
