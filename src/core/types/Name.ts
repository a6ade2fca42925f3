/** Rejects names in a definition that are duplicated, reserved, or not string literals. */

type NonLiteralNameMessage = "a name has the type string: write a literal, such as 'Paid'"

/** Evaluates to `N` if it is a string literal, otherwise to an error message. */
export type Literal<N extends string> = string extends N ? NonLiteralNameMessage : N

/**
 * Evaluates to `N` if it is a string literal that no state or exit uses yet, otherwise to an error message.
 *
 * If an earlier name had the type `string`, every name would look like a duplicate. The earlier name already has an
 * error, so we accept `N`.
 *
 * Reusing `Literal` and `Twice` here would make every state slower to compile.
 */
export type NewPlace<N extends string, Places extends string> = N extends Places
  ? string extends Places
    ? N
    : `'${N}' is declared twice`
  : string extends N
    ? NonLiteralNameMessage
    : N

/**
 * The error message for a duplicate signal, event or tag. It is suppressed if an earlier name had the type `string`,
 * because every later name would then look like a duplicate.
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
 * `Function` if all objects inherit a member named `N`, such as `constructor`, otherwise `never`. An optional handler
 * named `N` must also allow this type. Otherwise, if the handler is omitted, the compiler mistakes the inherited member
 * for an invalid handler.
 */
export type Inherited<N> = N extends keyof Object ? Function : never
