import type { IsUnchecked, Problem } from "../types/Problem.ts"
import type { AnyDefinition, DefinitionTypes, IsDurable } from "../types/Table.ts"
import type { ServiceKey } from "./service.ts"

/**
 * Identifies a definition's Effect service. It includes the whole definition, so that two definitions with the same name
 * get different types. It has a name, because a declaration file cannot spell out the key `DefinitionTypes`.
 */
export type DefinitionService<Name, PlaceNames, D> = {
  readonly workflow: Name
  readonly places: PlaceNames
  readonly [DefinitionTypes]: Problem<"this is the definition's service: write typeof before its name">
  readonly [ServiceKey]: D
}

/** The names of the durable workflows among the services `R`. */
export type DurableNames<R> =
  IsUnchecked<R> extends true
    ? never
    : R extends DefinitionService<infer Name extends string, unknown, infer D extends AnyDefinition>
      ? IsDurable<D> extends true
        ? Name
        : never
      : never
