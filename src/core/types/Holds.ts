/** The type of the `hold` option of `implement`, and its compile-time checks. */

import type { CheckedArgument } from "./CheckedArgument.ts"
import type { Enforce } from "./DurableRules.ts"
import type { AnyDefinition, ExitName, IsDurable, StateName } from "./Table.ts"

/** For each state whose resources outlive it, the states that end the hold. */
export type Holds<D extends AnyDefinition> = {
  readonly [N in StateName<D>]?: { readonly until: ReadonlyArray<StateName<D>> } | undefined
}

/** Infers `Held` from the option, so that a mistake gets a message that names it. */
export type CheckedHolds<D extends AnyDefinition, Held> = CheckedArgument<
  Held & Holds<D>,
  Enforce<HoldsProblem<D, Held>>
>

type HoldsProblem<D extends AnyDefinition, Held> = unknown extends Held
  ? never
  : Held extends ReadonlyArray<unknown>
    ? "'hold' must be an object, such as { State: { until: [] } }"
    : Held extends object
      ? false extends IsDurable<D>
        ? { [N in keyof Held]-?: NameProblem<D, N> | UntilProblem<D, N, Held[N]> }[keyof Held]
        : // Options that merely allow a `hold`, like any `WorkflowOptions`, are checked at run time.
          {} extends Held
          ? never
          : "a resource cannot outlive a step of a durable run: remove 'hold'"
      : never

type UntilProblem<D extends AnyDefinition, N, Hold> = Hold extends { readonly until: ReadonlyArray<infer Name> }
  ? NameProblem<D, Name>
  : Hold extends undefined
    ? never
    : `the hold of '${N & string}' must list the states that end it: write { until: [...] }`

type NameProblem<D extends AnyDefinition, Name> = Name extends string | number
  ? `${Name}` extends StateName<D>
    ? never
    : string extends Name
      ? "the names in 'hold' must be literal types: add 'as const'"
      : Name extends ExitName<D>
        ? `'hold' names the exit '${Name}', but every exit ends a hold: remove it`
        : `'hold' names '${Name}', which is not a state`
  : never
