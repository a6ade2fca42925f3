/** Rejects names in a definition that are duplicated, reserved, or not string literals. */

type NonLiteralNameMessage = "a name has the type string: write a literal, such as 'Paid'"

/** Evaluates to `N` if it is a string literal, otherwise to an error message. */
export type Literal<N extends string> = string extends N ? NonLiteralNameMessage : N

/**
 * Evaluates to `N` if it is a literal that no state or exit uses yet, otherwise to an error message.
 *
 * If an earlier name was typed `string`, that was already reported, so later names are accepted. `Literal` and `Twice`
 * are inlined here, because every extra type adds compile time for each state.
 */
export type NewPlace<N extends string, Places extends string> = N extends Places
  ? string extends Places
    ? N
    : `'${N}' is declared twice`
  : string extends N
    ? NonLiteralNameMessage
    : N

/**
 * The error message for a duplicate signal, event or tag. Suppressed if an earlier name was typed `string`, which was
 * already reported.
 */
export type Twice<N extends string, Names extends string, Kind extends string> = string extends Names
  ? N
  : `the ${Kind} '${N}' is declared twice`

/**
 * Names that a state or exit cannot have. `*` means "any state", and `__proto__` does not work as a key in an object
 * literal.
 */
export type Reserved = "" | "*" | "__proto__"

/** The error message for a state or exit that has a reserved name. */
export type ReservedName<N extends string> = N extends string
  ? `'${N}' cannot be the name of a state or an exit`
  : never

/** Converts a numeric key to a string, because `{ 1: ... }` refers to the name "1". */
export type NameOf<Key> = Key extends number ? `${Key}` : Key

/**
 * `Function` if `N` is a member that all objects inherit, such as `constructor`, otherwise `never`. Add it to the type
 * of an optional handler named `N`. Otherwise an object without that handler would be rejected, because its inherited
 * member has the wrong type.
 */
export type Inherited<N> = N extends keyof Object ? Function : never
