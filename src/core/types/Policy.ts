/**
 * Types for the options of `implement`. A definition with a fallback requires a policy that goes there.
 */
import type { Place } from "./Place.ts"
import type { Problem, Unchecked } from "./Problem.ts"
import type { AnyDefinition, FallbackName } from "./Table.ts"

/** Targets of the fallback in a union of places. */
export type FallbackOf<Places extends Place> = Extract<Places, { readonly kind: "fallback" }>["targets"]

// A definition with a fallback has a second signature, for a call without the policy. Its only purpose is the message about the missing
// policy.
export type WithPolicy<F, Fallback extends string> = [Fallback] extends [never] ? F : F & WithoutPolicy<Fallback>

type WithoutPolicy<Fallback extends string> = (
  this: Problem<`no policy goes to the fallback '${Fallback}': use { policy: (step) => step.catch(...) }`>,
  handlers: object
) => Unchecked

/** Arguments for the options of a workflow. A definition with a fallback requires a policy that goes there. */
export type OptionsArguments<D extends AnyDefinition, Options> = [FallbackName<D>] extends [never]
  ? readonly [options?: Options]
  : readonly [options: Options & { readonly policy: unknown }]
