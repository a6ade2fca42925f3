/** Computes the services that a list of Layers provides and needs, where each Layer can use the ones before it. */
import type { Layer } from "effect"
import type { IsUnchecked } from "../types/Problem.ts"

/**
 * A list of Layers of any type. Do not use `Layer<never, unknown, unknown>` here: the compiler would then infer that an
 * observer's Layer in the list requires `unknown` services.
 */
export type AnyLayers = ReadonlyArray<Layer.Any>

export type ProvidedBy<L extends AnyLayers> = IsUnchecked<L> extends true ? never : Layer.Success<L[number]>

/** The services that the Layers in `L` require and that no earlier Layer in the list provides. */
export type NeededBy<L extends AnyLayers> =
  IsUnchecked<L> extends true
    ? never
    : L extends readonly [infer First extends AnyLayers[number], ...infer Rest extends AnyLayers]
      ? Layer.Services<First> | Exclude<NeededBy<Rest>, Layer.Success<First>>
      : Exclude<Layer.Services<L[number]>, ProvidedBy<L>>
