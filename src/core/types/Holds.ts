/** The type of the `hold` option of `implement`. */
import type { AnyDefinition, StateName } from "./Table.ts"

/** For each state whose resources outlive it, the states that end the hold. */
export type Holds<D extends AnyDefinition> = {
  readonly [N in StateName<D>]?: { readonly until: ReadonlyArray<StateName<D>> } | undefined
}
