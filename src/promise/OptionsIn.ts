// This type has a file of its own, so that `sluice/types` can export it without loading the types for HTTP.

/** Extracts the options object from the argument tuple of `Durable.layer` or `Durable.client`. */
export type OptionsIn<Arguments extends ReadonlyArray<unknown>> = Arguments extends readonly []
  ? unknown
  : Arguments[0] & {}
